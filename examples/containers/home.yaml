# A backend, which also works behind NAT. See docs/docker.md.
services:
  scrimplb:
    image: scrimplb:0.7.0-full
    build: {context: ../.., args: {UPDATED: "${UPDATED:-}"}}
    command: backend
    environment: [SCRIMPLB_INVITATION, "ENGINE_SOCKET=${ENGINE_SOCKET:-/var/run/docker.sock}"]
    network_mode: host
    volumes:
      - data:/data
      # Optional: these two mounts serve the containers that have the label scrimplb.domains.
      - ${ENGINE_SOCKET:-/var/run/docker.sock}:/run/engine/engine.sock
      - /run:/run/engine/host:ro  # The engine may replace its socket.
    cap_drop: [ALL]
    # Only the tunnel needs NET_ADMIN and NET_RAW.
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID, NET_ADMIN, NET_RAW]
    # Only the tunnel needs this, and only if the kernel lacks WireGuard.
    devices: [/dev/net/tun]
    security_opt: [label=disable]  # SELinux would block the engine's socket.
    logging: {driver: json-file, options: {max-size: 10m}}
    stop_grace_period: 1m
    restart: always  # Podman starts no other containers at boot.

volumes:
  data:
