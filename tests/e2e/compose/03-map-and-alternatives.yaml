# Labels as a map, and two hosts.
#: https://blog.example/ 200 blog 8000
#: https://www.blog.example/ 200 blog 8000
services:
  blog:
    image: app
    environment:
      NAME: blog
    labels:
      traefik.enable: "true"
      traefik.http.routers.Blog.rule: "Host(`blog.example`) || Host(`WWW.blog.example`)"
      traefik.http.services.Blog.loadBalancer.server.port: "8000"
