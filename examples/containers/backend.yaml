# A backend without packages: docs/containers.md. `./dev image` makes the image.
# Its commands: docker compose -f backend.yaml exec node scrimplb apps
services:
  node:
    image: scrimplb:0.7.0
    command: setup backend --run
    environment:
      - SCRIMPLB_INVITATION
    network_mode: host
    volumes:
      - config:/etc/scrimplb
      - sockets:/run/scrimplb
      - state:/var/lib/scrimplb
    stop_grace_period: 40s  # It drains first.
    restart: always

  containers:
    image: scrimplb:0.7.0
    entrypoint: /usr/lib/scrimplb/scrimplb-containers
    command: --socket /run/engine.sock
    environment:
      - DOCKER_HOST=unix:///run/engine.sock  # For `scrimplb containers`.
      - ENGINE_SOCKET=${ENGINE_SOCKET:-/run/docker.sock}
    user: root
    network_mode: host  # To find the containers' network interfaces.
    volumes:
      - config:/etc/scrimplb
      - sockets:/run/scrimplb
      - ${ENGINE_SOCKET:-/run/docker.sock}:/run/engine.sock
      - /run:/run/engine/host:ro  # The engine may replace its socket.
    restart: always

volumes:
  config:
  sockets:
  state:
