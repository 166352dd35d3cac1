# The proxy is gone, the variables stay, and the port is published. Our labels can add to them.
# Unless the service was part of the migration, approve it: see docs/containers.md.
services:
  blog:
    image: blog
    ports: ["${PRIVATE_ADDRESS:?the address of this node}::8080"]  # Not on the balancer itself.
    environment:
      VIRTUAL_HOST: blog.example.com,www.blog.example.com
      VIRTUAL_PORT: "8080"
    labels:
      scrimplb.www: remove
