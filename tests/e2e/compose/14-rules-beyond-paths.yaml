# Rules and entry points that have no counterpart.
#: refused tasks uses negation (!)
#: refused pages has 'HostRegexp'
#: refused panel 'lan' may be a private entry point
#: refused old traefik.frontend.rule cannot be honoured
services:
  tasks:
    image: app
    environment:
      NAME: tasks
    expose: [80]
    labels:
      - "traefik.http.routers.tasks.rule=Host(`tasks.example`) && !PathPrefix(`/metrics`)"
  pages:
    image: app
    environment:
      NAME: pages
    expose: [80]
    labels:
      - "traefik.http.routers.pages.rule=HostRegexp(`^.+[.]pages.example$$`)"
  panel:
    image: app
    environment:
      NAME: panel
    expose: [80]
    labels:
      - traefik.http.routers.panel.rule=Host(`panel.example`)
      - traefik.http.routers.panel.entrypoints=lan
  old:
    image: app
    environment:
      NAME: old
    labels:
      - traefik.frontend.rule=Host:old.example
      - traefik.port=80
