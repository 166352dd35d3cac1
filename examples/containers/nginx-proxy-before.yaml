# A blog behind nginx-proxy. nginx-proxy-after.yaml is the same behind Scrimp LB.
services:
  proxy:
    image: nginxproxy/nginx-proxy
    ports: ["80:80", "443:443"]
    volumes:
      - /run/docker.sock:/tmp/docker.sock:ro
      - ./certs:/etc/nginx/certs:ro

  blog:
    image: blog
    environment:
      VIRTUAL_HOST: blog.example.com,www.blog.example.com
      VIRTUAL_PORT: "8080"
