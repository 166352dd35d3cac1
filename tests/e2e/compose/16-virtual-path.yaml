# nginx-proxy with a path, and a site for insiders.
#: https://tools.example/graphs/d/1 200 graphs 3000 GET /d/1 HTTP
#: refused inside NETWORK_ACCESS does not specify the allowed networks
#: refused php protocol: 'fastcgi'
services:
  graphs:
    image: app
    environment:
      NAME: graphs
      VIRTUAL_HOST: "tools.example"
      VIRTUAL_PATH: "/graphs/"
      VIRTUAL_DEST: "/"
    expose: [3000]
  inside:
    image: app
    environment:
      NAME: inside
      VIRTUAL_HOST: "inside.example"
      NETWORK_ACCESS: "internal"
  php:
    image: app
    environment:
      NAME: php
      VIRTUAL_HOST: "php.example"
      VIRTUAL_PROTO: "fastcgi"
