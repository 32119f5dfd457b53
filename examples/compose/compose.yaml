# A development network: a web server, four validators and a gateway, each in its own container. In this folder, run:
#
#   docker compose up --build --detach
#
# See the manual, which every server has at /docs/operating/deploy.
name: roundtable

x-service: &service
  build: ../..
  init: true
  restart: unless-stopped
  healthcheck:
    test: ["CMD", "roundtable", "health"]
    # Each check starts Node.js. Docker Engine before version 25 refuses a separate interval for the start.
    interval: 30s
    timeout: 10s
    start_period: 30s

# Each peer sets no_proxy, because Docker passes on its proxy settings, and an office's proxy cannot reach this network.
x-peer: &peer
  <<: *service
  depends_on:
    table:
      condition: service_completed_successfully

services:
  server:
    <<: *service
    command: ["roundtable", "start"]
    environment: { "HOSTNAME": "0.0.0.0" }
    ports: ["127.0.0.1:3000:3000", "127.0.0.1:3478:3478/udp"]
    volumes: ["server:/data"]

  # Creates the table on the first start, stores its room code in the volume `table`, prints its link, and exits.
  table:
    build: ../..
    command: ["node", "/createTable.mjs", "http://server:3000", "/data/code"]
    volumes: ["table:/data", "./createTable.mjs:/createTable.mjs:ro"]
    healthcheck:
      disable: true
    depends_on:
      server:
        condition: service_healthy

  ada:
    <<: *peer
    command:
      [
        "sh",
        "-c",
        "exec roundtable validator --room $$(cat /table/code) --server http://server:3000 --name ada --listen 0.0.0.0:7100 --peer ben:7100,cleo:7100,dan:7100",
      ]
    environment: { "no_proxy": "server" }
    volumes: ["ada:/data", "table:/table:ro"]

  ben:
    <<: *peer
    command:
      [
        "sh",
        "-c",
        "exec roundtable validator --room $$(cat /table/code) --server http://server:3000 --name ben --listen 0.0.0.0:7100 --peer ada:7100,cleo:7100,dan:7100",
      ]
    environment: { "no_proxy": "server" }
    volumes: ["ben:/data", "table:/table:ro"]

  cleo:
    <<: *peer
    command:
      [
        "sh",
        "-c",
        "exec roundtable validator --room $$(cat /table/code) --server http://server:3000 --name cleo --listen 0.0.0.0:7100 --peer ada:7100,ben:7100,dan:7100",
      ]
    environment: { "no_proxy": "server" }
    volumes: ["cleo:/data", "table:/table:ro"]

  dan:
    <<: *peer
    command:
      [
        "sh",
        "-c",
        "exec roundtable validator --room $$(cat /table/code) --server http://server:3000 --name dan --listen 0.0.0.0:7100 --peer ada:7100,ben:7100,cleo:7100",
      ]
    environment: { "no_proxy": "server" }
    volumes: ["dan:/data", "table:/table:ro"]

  # The network ID exists only after the founding, so this gateway trusts the server for it, and logs a warning.
  # Give a gateway outside this network the table's whole link.
  gateway:
    <<: *peer
    command:
      [
        "sh",
        "-c",
        "exec roundtable gateway --room $$(cat /table/code) --server http://server:3000 --allow-unknown-network --peer ada:7100,ben:7100,cleo:7100,dan:7100",
      ]
    environment: { "GATEWAY_HOST": "0.0.0.0", "no_proxy": "server" }
    ports: ["127.0.0.1:3001:3001"]
    volumes: ["gateway:/data", "table:/table:ro"]

volumes:
  server:
  table:
  ada:
  ben:
  cleo:
  dan:
  gateway:
