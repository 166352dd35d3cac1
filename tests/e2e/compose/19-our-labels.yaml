# Two sites of one container, with options.
#: https://news.example/ 200 news 8000 X-Robots-Tag: none
#: https://news.example/admin 403
#: served news
#: https://old.example/a 301
services:
  news:
    image: app
    environment:
      NAME: news
    labels:
      scrimplb.domains: "news.example"
      scrimplb.port: "8000"
      scrimplb.response-headers.X-Robots-Tag: "none"
      scrimplb.admin.domains: "news.example"
      scrimplb.admin.paths: "/admin"
      scrimplb.admin.allow: "[\"192.0.2.0/24\"]"
      scrimplb.old.domains: "old.example"
      scrimplb.old.redirect-to: "news.example"
