# A router for each entry point, as a photo library has them.
#: https://photos.example/ 200 photos 3000
#: http://photos.example/ 301
services:
  photos:
    image: app
    environment:
      NAME: photos
    labels:
      - "traefik.enable=true"
      - "traefik.http.routers.photos.entrypoints=http"
      - "traefik.http.routers.photos.rule=Host(`photos.example`)"
      - "traefik.http.middlewares.photos-https.redirectscheme.scheme=https"
      - "traefik.http.routers.photos.middlewares=photos-https"
      - "traefik.http.routers.photos-secure.entrypoints=https"
      - "traefik.http.routers.photos-secure.rule=Host(`photos.example`)"
      - "traefik.http.routers.photos-secure.tls=true"
      - "traefik.http.routers.photos-secure.service=photos"
      - "traefik.http.services.photos.loadbalancer.server.port=3000"
      - "traefik.docker.network=proxy"
