http:
  middlewares:
    known:
      ipAllowList:
        sourceRange: [10.0.0.0/8, 192.0.2.0/24]
    office:
      ipAllowList:
        sourceRange: [192.0.2.0/25]
    redirects:
      chain:
        middlewares: [no-www, calendars]
    no-www:
      redirectRegex:
        regex: '^https://www\.(.*)'
        replacement: "https://${1}"
        permanent: true
    calendars:
      redirectRegex:
        regex: "https://(.*)/.well-known/(card|cal)dav"
        replacement: "https://${1}/dav/"
        permanent: true
