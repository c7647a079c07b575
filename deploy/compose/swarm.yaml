# Three nodes, and PostgreSQL with pgvector for their memory. See ../README.md for the two secrets.
# Builds the image from this clone. To use another one: NODE_IMAGE=registry.example/mcp-swarm:0.4.0 docker compose …
name: mcp-swarm

x-node: &node
  image: ${NODE_IMAGE:-mcp-swarm:0.4.0}
  build:
    context: ../..
    dockerfile: deploy/Dockerfile
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  tmpfs: [/tmp]
  stop_grace_period: 30s
  secrets: [memory-url]
  networks: [swarm, database]

x-settings: &settings # No port is published: only these containers and their host reach the nodes, and may join.
  MCP_SWARM_ADMISSION: open
  MCP_SWARM_DISCOVERY_BOOTSTRAP: node1:7801,node2:7801,node3:7801
  # Otherwise a node on the host finds this swarm, and asks to join it.
  MCP_SWARM_DISCOVERY_BEACON: 'false'
  MCP_SWARM_DISCOVERY_MDNS: 'false'
  MCP_SWARM_WITH: memory
  MCP_SWARM_MEMORY_URL_FILE: /run/secrets/memory-url

services:
  node1:
    <<: *node
    environment: { <<: *settings, MCP_SWARM_NAME: node1 }
    volumes: ['node1:/state']
  node2:
    <<: *node
    environment: { <<: *settings, MCP_SWARM_NAME: node2 }
    volumes: ['node2:/state']
  node3:
    <<: *node
    environment: { <<: *settings, MCP_SWARM_NAME: node3 }
    volumes: ['node3:/state']

  postgres:
    image: docker.io/pgvector/pgvector:1.0.0-pg17-bookworm
    restart: unless-stopped
    environment:
      POSTGRES_USER: swarm
      POSTGRES_DB: swarm
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres-password
      POSTGRES_INITDB_ARGS: --data-checksums
    secrets: [postgres-password]
    volumes: ['postgres:/var/lib/postgresql/data']
    networks: [database]
    healthcheck:
      test: [CMD, pg_isready, -U, swarm, -d, swarm]
      interval: 10s
      timeout: 5s
      retries: 6

networks:
  swarm:
  database:
    internal: true

volumes:
  node1:
  node2:
  node3:
  postgres:

secrets:
  postgres-password:
    file: ./postgres-password
  memory-url:
    file: ./memory-url
