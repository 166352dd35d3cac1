# The guard is in a file of Traefik.
#: refused books the middleware 'authelia@file' is in no label
#: https://books.example/ 421
services:
  books:
    image: app
    environment:
      NAME: books
    labels:
      - traefik.enable=true
      - traefik.http.routers.books.rule=Host(`books.example`)
      - traefik.http.routers.books.middlewares=authelia@file
      - traefik.http.services.books.loadbalancer.server.port=8080
