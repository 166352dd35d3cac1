# A balancer on ports 80 and 443. See docs/docker.md.
services:
  scrimplb:
    image: scrimplb:0.7.0-full
    build: {context: ., args: {UPDATED: "${UPDATED:-}"}}
    command: balancer
    environment: ["ENGINE_SOCKET=${ENGINE_SOCKET:-/var/run/docker.sock}"]
    # nginx sees the visitors' real addresses, and reaches every container and localhost.
    network_mode: host
    volumes:
      - data:/data
      # Optional: these two mounts serve the containers that have the label scrimplb.domains.
      - ${ENGINE_SOCKET:-/var/run/docker.sock}:/run/engine/engine.sock
      - /run:/run/engine/host:ro  # The engine may replace its socket.
    cap_drop: [ALL]
    # NET_ADMIN closes the open connections of visitors whom you lock out.
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID, NET_ADMIN, NET_BIND_SERVICE]
    security_opt: [label=disable]  # SELinux would block the engine's socket.
    logging: {driver: json-file, options: {max-size: 10m}}
    stop_grace_period: 1m
    restart: always  # Podman starts no other containers at boot.

volumes:
  data:
