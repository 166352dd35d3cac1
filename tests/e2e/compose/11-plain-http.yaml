# A home lab without TLS, and a database that is not served.
#: http://music.example/ 200 music 80
#: https://base.example/ 421
services:
  music:
    image: app
    environment:
      NAME: music
    expose: [80]
    labels:
      - "traefik.http.routers.music.rule=Host(\"music.example\")"
      - "traefik.http.routers.music.entrypoints=web"
  base:
    image: app
    environment:
      NAME: base
    expose: [80]
    labels:
      - traefik.enable=false
      - traefik.http.routers.base.rule=Host(`base.example`)
