# nginx-proxy with its companion for certificates.
#: https://git.example/ 200 git 3000
#: https://code.example/ 200 git 3000
#: https://static.example/ 200 static 80
services:
  git:
    image: app
    environment:
      NAME: git
      VIRTUAL_HOST: "git.example, code.example"
      VIRTUAL_PORT: "3000"
      LETSENCRYPT_HOST: "git.example"
  static:
    image: app
    environment:
      NAME: static
      VIRTUAL_HOST: "static.example"
      VIRTUAL_ENV: "/opt/venv"
    expose: [80, 8080]
