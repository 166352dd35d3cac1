# A shop behind Traefik. traefik-after.yaml is the same behind Scrimp LB.
services:
  traefik:
    image: traefik:v3
    command:
      - --providers.docker
      - --entrypoints.web.address=:80
      - --entrypoints.websecure.address=:443
      - --certificatesresolvers.letsencrypt.acme.tlschallenge=true
      - --certificatesresolvers.letsencrypt.acme.storage=/acme/acme.json
    ports: ["80:80", "443:443"]
    volumes:
      - /run/docker.sock:/var/run/docker.sock:ro
      - ./acme:/acme

  shop:
    image: shop
    labels:
      - traefik.enable=true
      - traefik.http.routers.shop.rule=Host(`shop.example.com`)
      - traefik.http.routers.shop.entrypoints=websecure
      - traefik.http.routers.shop.tls.certresolver=letsencrypt
      - traefik.http.routers.admin.rule=Host(`shop.example.com`) && PathPrefix(`/admin`)
      - traefik.http.routers.admin.entrypoints=websecure
      - traefik.http.routers.admin.middlewares=office
      - traefik.http.middlewares.office.ipallowlist.sourcerange=192.0.2.0/24
      - traefik.http.services.shop.loadbalancer.server.port=8080
