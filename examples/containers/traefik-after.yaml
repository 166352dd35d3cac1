# The proxy is gone, the labels stay, and the port is published.
# The site stays closed until you confirm it, because Traefik's guard on /admin also covered
# paths such as /admin.php. See "Confirm what is unknown" in docs/container-labels.md.
services:
  shop:
    image: shop
    ports: ["${PRIVATE_ADDRESS:?the address of this node}::8080"]  # Not on the balancer itself.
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
