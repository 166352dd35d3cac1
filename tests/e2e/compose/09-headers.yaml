# A media server with many headers.
#: https://films.example/ 200 films 8080 max-age=315360000; includeSubDomains
#: https://films.example/ 200 films 8080 noindex,nofollow
services:
  films:
    image: app
    environment:
      NAME: films
    labels:
      - "traefik.enable=true"
      - "traefik.http.routers.films.rule=Host(`films.example`)"
      - "traefik.http.routers.films.entryPoints=https"
      - "traefik.http.routers.films.middlewares=films"
      - "traefik.http.middlewares.films.headers.customResponseHeaders.X-Robots-Tag=noindex,nofollow"
      - "traefik.http.middlewares.films.headers.STSSeconds=315360000"
      - "traefik.http.middlewares.films.headers.STSIncludeSubdomains=true"
      - "traefik.http.middlewares.films.headers.frameDeny=true"
      - "traefik.http.middlewares.films.headers.contentTypeNosniff=true"
      - "traefik.http.middlewares.films.headers.customRequestHeaders.X-Forwarded-Proto=https"
      - "traefik.http.services.films.loadbalancer.server.port=8080"
      - "traefik.http.services.films.loadBalancer.passHostHeader=true"
