# The login service defines the middleware. This one admits everybody.
#: https://wiki.example/ 200 wiki 3000
#: application wiki.example "forward-auth": {"application": "auth.example", "headers": ["Remote-User", "Remote-Groups"], "path": "/api/authz/forward-auth"}
services:
  sso:
    image: app
    environment:
      NAME: sso
    expose: [9091]
    labels:
      - 'traefik.enable=true'
      - 'traefik.http.routers.sso.rule=Host(`auth.example`)'
      - 'traefik.http.middlewares.sso.forwardAuth.address=http://sso:9091/api/authz/forward-auth'
      - 'traefik.http.middlewares.sso.forwardAuth.trustForwardHeader=true'
      - 'traefik.http.middlewares.sso.forwardAuth.authResponseHeaders=Remote-User,Remote-Groups'
  wiki:
    image: app
    environment:
      NAME: wiki
    expose: [3000]
    labels:
      - 'traefik.enable=true'
      - 'traefik.http.routers.wiki.rule=Host(`wiki.example`)'
      - 'traefik.http.routers.wiki.middlewares=sso@docker'
      - 'scrimplb.auth-check=off'
