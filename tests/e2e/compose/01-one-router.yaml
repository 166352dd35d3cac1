# The smallest that Traefik takes, with quoted lines.
#: https://who.example/ 200 who 80
services:
  who:
    image: app
    environment:
      NAME: who
    expose: [80, 9000]
    labels:
      - "traefik.enable=true"
      - "traefik.http.routers.who.rule=Host(`who.example`)"
      - "traefik.http.routers.who.entrypoints=websecure"
      - "traefik.http.routers.who.tls.certresolver=le"
