# A file server that redirects its calendars.
#: https://cloud.example/ 200 cloud 80
#: https://cloud.example/.well-known/caldav 302
services:
  cloud:
    image: app
    environment:
      NAME: cloud
    expose: [80]
    labels:
      - "traefik.enable=true"
      - "traefik.http.routers.cloud.rule=Host(`cloud.example`)"
      - "traefik.http.routers.cloud.middlewares=dav"
      - "traefik.http.middlewares.dav.redirectregex.regex=https://(.*)/.well-known/(?:card|cal)dav"
      - "traefik.http.middlewares.dav.redirectregex.replacement=https://$${1}/remote.php/dav"
