# A chain with the older name of the allow list.
#: https://dns.example/ 403
services:
  dns:
    image: app
    environment:
      NAME: dns
    labels:
      - traefik.enable=true
      - traefik.http.routers.dns.rule=Host(`dns.example`)
      - traefik.http.routers.dns.middlewares=secured
      - traefik.http.middlewares.secured.chain.middlewares=lan, zip
      - traefik.http.middlewares.lan.ipwhitelist.sourcerange=192.168.0.0/16, 10.8.0.0/24
      - traefik.http.middlewares.zip.compress=true
      - traefik.http.services.dns.loadbalancer.server.port=80
