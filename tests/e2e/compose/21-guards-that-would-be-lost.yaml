# Our label beside a guard, a guard with priority, and a refused guard within an open site.
#: refused diary add the label scrimplb.allow
#: refused feed restricts access to intranet.example/feed
#: refused backoffice the middleware 'office-login@file' is in no label
#: https://intranet.example/feed 403
#: confirm market
#: https://market.example/ 200 market 80
#: https://market.example/office 503
services:
  diary:
    image: app
    environment:
      NAME: diary
    expose: [80]
    labels:
      - traefik.http.routers.diary.rule=Host(`diary.example`)
      - traefik.http.routers.diary.middlewares=staff-only
      - scrimplb.domains=diary.example
  intranet:
    image: app
    environment:
      NAME: intranet
    expose: [80]
    labels:
      - traefik.http.routers.intranet.rule=Host(`intranet.example`)
      - traefik.http.routers.intranet.middlewares=staff-only
      - traefik.http.routers.intranet.priority=100
      - traefik.http.middlewares.staff-only.ipallowlist.sourcerange=192.0.2.0/24
  feed:
    image: app
    depends_on: [intranet]  # If it came first, its path would stay closed with 503.
    environment:
      NAME: feed
    expose: [80]
    labels:
      - traefik.http.routers.feed.rule=Host(`intranet.example`) && PathPrefix(`/feed`)
  market:
    image: app
    environment:
      NAME: market
    expose: [80]
    labels:
      - traefik.http.routers.market.rule=Host(`market.example`)
  backoffice:
    image: app
    environment:
      NAME: backoffice
    expose: [80]
    labels:
      - traefik.http.routers.backoffice.rule=Host(`market.example`) && PathPrefix(`/office`)
      - traefik.http.routers.backoffice.middlewares=office-login@file
