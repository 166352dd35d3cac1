# caddy-docker-proxy with a path, and with a snippet.
#: https://lab.example/notes/1 200 notes 80 GET /1 HTTP
#: refused mail caddy.import names no snippet
services:
  notes:
    image: app
    environment:
      NAME: notes
    labels:
      caddy: "lab.example"
      caddy.handle_path: "/notes/*"
      caddy.handle_path.0_reverse_proxy: "{{upstreams}}"
  mail:
    image: app
    environment:
      NAME: mail
    labels:
      caddy: "mail.example"
      caddy.import: "auth"
      caddy.reverse_proxy: "{{upstreams 80}}"
