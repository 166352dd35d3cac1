# A password manager whose administration has a router of its own.
#: refused vault such as /admin.php
#: confirm vault
#: https://vault.example/ 200 vault 80
#: https://vault.example/admin/users 401
#: https://joe:secret@vault.example/admin 200 vault 80
services:
  vault:
    image: app
    environment:
      NAME: vault
    labels:
      - traefik.enable=true
      - traefik.http.routers.vault.rule=Host(`vault.example`)
      - traefik.http.routers.vault-admin.rule=Host(`vault.example`) && PathPrefix(`/admin`)
      - traefik.http.routers.vault-admin.priority=20
      - traefik.http.routers.vault-admin.middlewares=vault-auth@docker
      - traefik.http.middlewares.vault-auth.basicauth.users=joe:$$2y$$05$$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja
      - traefik.http.services.vault.loadbalancer.server.port=80
