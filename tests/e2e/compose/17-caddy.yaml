# caddy-docker-proxy with two sites and a password.
#: https://up.example/ 200 up 3000
#: https://status.example/ 200 up 3000
#: https://logs.example/ 401
#: https://Joe:secret@logs.example/ 200 up 9000
services:
  up:
    image: app
    environment:
      NAME: up
    labels:
      caddy_0: "up.example, status.example"
      caddy_0.reverse_proxy: "{{upstreams 3000}}"
      caddy_0.encode: "gzip"
      caddy_1: "logs.example"
      caddy_1.reverse_proxy: "* {{ upstreams http 9000 }}"
      caddy_1.basic_auth: "/*"
      caddy_1.basic_auth.Joe: "$$2y$$05$$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
