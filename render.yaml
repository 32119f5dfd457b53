# A free public server on Render. This template has never been deployed. See docs/operating/deploy.md.
services:
  - type: web
    name: roundtable
    runtime: docker
    plan: free
    healthCheckPath: /api/health
    envVars:
      - { key: HOSTNAME, value: "0.0.0.0" }
      - { key: TRUST_PROXY, value: "1" }
      # A free instance has no disk, so it loses its lobbies and archives whenever it stops.
      - { key: ROUNDTABLE_REQUIRE_VOLUME, value: "0" }
      # Render forwards no UDP, so no visitor could reach the server's STUN.
      - { key: ICE_SERVERS, value: "[]" }
      # An Ethereum chain can need more memory than a free instance has.
      - { key: GATEWAY_EVM_CHAINS, value: "0" }
