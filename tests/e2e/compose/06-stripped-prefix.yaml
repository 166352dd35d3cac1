# An API below the site of another container.
#: https://app.example/ 200 web 80
#: https://app.example/api/users 200 api 8000 GET /users HTTP
services:
  web:
    image: app
    environment:
      NAME: web
    expose: [80]
    labels:
      - traefik.http.routers.web.rule=Host(`app.example`)
  api:
    image: app
    environment:
      NAME: api
    expose: [8000]
    labels:
      - traefik.http.routers.api.rule=(Host(`app.example`) && PathPrefix(`/api/`))
      - traefik.http.routers.api.middlewares=strip
      - traefik.http.middlewares.strip.stripprefix.prefixes=/api
