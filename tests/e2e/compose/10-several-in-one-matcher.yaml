# Traefik 2's lists, a limit, and sticky sessions.
#: https://chat.example/socket 200 chat 3000 Set-Cookie: chat=
#: https://talk.example/hooks/1 200 chat 3000
#: https://chat.example/ 503
services:
  chat:
    image: app
    environment:
      NAME: chat
    labels:
      - traefik.http.routers.chat.rule=Host(`chat.example`,`talk.example`) && (PathPrefix(`/socket`) || PathPrefix(`/hooks`))
      - traefik.http.routers.chat.middlewares=limit,size
      - traefik.http.middlewares.limit.ratelimit.average=100
      - traefik.http.middlewares.limit.ratelimit.burst=50
      - traefik.http.middlewares.size.buffering.maxRequestBodyBytes=2000000
      - traefik.http.services.chat.loadbalancer.sticky.cookie.name=chat
      - traefik.http.services.chat.loadbalancer.healthcheck.path=/health
      - traefik.http.services.chat.loadbalancer.server.port=3000
