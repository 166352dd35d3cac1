# What labels may not ask.
#: refused runs a label cannot set a command
#: refused reads must name a .html
#: refused leads can only configure their own container
#: refused many has several ports
services:
  runs:
    image: app
    environment:
      NAME: runs
    expose: [80]
    labels:
      - 'scrimplb.domains=runs.example'
      - 'scrimplb.health-check={"command":["true"]}'
  reads:
    image: app
    environment:
      NAME: reads
    expose: [80]
    labels:
      - scrimplb.domains=reads.example
      - scrimplb.error-page=../keyring.json
  leads:
    image: app
    environment:
      NAME: leads
    expose: [80]
    labels:
      - scrimplb.domains=leads.example
      - scrimplb.application-host=192.0.2.1
  many:
    image: app
    environment:
      NAME: many
    expose: [80, 8080]
    labels:
      - scrimplb.domains=many.example
