# An object store with an API and a console.
#: https://s3.example/ 200 store 9000
#: https://console.example/ 200 store 9091
services:
  store:
    image: app
    environment:
      NAME: store
    labels:
      - traefik.enable=true
      - traefik.http.routers.api.rule=Host(`s3.example`)
      - traefik.http.routers.api.service=api
      - traefik.http.services.api.loadbalancer.server.port=9000
      - traefik.http.routers.console.rule=Host(`console.example`)
      - traefik.http.routers.console.service=console
      - traefik.http.services.console.loadbalancer.server.port=9091
