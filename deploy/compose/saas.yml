# A multi-tenant server with quotas and TLS, monitored by Prometheus and Grafana. docs/guide/containers.md shows how to create a certificate and tenants.
#   export VARPULIS_API_KEY=choose-a-long-one VARPULIS_TLS_DIR=/path/to/tls
#   docker compose -f deploy/compose/saas.yml up -d
# The API and the console are at https://localhost:9443, dashboards at http://127.0.0.1:3000.
name: varpulis-saas

services:
  varpulis:
    image: ${VARPULIS_IMAGE:-varpulis}
    build: {context: ../.., dockerfile: deploy/docker/Dockerfile}
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    command:
      - server
      - --bind=0.0.0.0
      - --state-dir=/var/lib/varpulis/state
      - --tls-cert=/tls/cert.pem
      - --tls-key=/tls/key.pem
      - --public-url=https://${VARPULIS_HOST:-localhost}:${VARPULIS_HTTPS_PORT:-9443}
      - --quotas=/config/quotas.yaml
      - --metrics
      - --metrics-bind=0.0.0.0
      # Never include this stack's own network: tenants could then read each other's metrics.
      - --allow-network=${VARPULIS_ALLOW_NETWORK:-}
    environment:
      VARPULIS_API_KEY: ${VARPULIS_API_KEY:?must be set to a long random key}
      VARPULIS_SERVER: https://${VARPULIS_HOST:-localhost}:9000 # for commands that `docker compose exec` runs
    # Those commands must reach the server under the name in its certificate.
    networks: {default: {aliases: ["${VARPULIS_HOST:-varpulis}"]}}
    ports: ["${VARPULIS_HTTPS_ADDRESS:-127.0.0.1}:${VARPULIS_HTTPS_PORT:-9443}:9000"]
    # Directories are mounted, because the mount of a single file does not follow a replacement.
    volumes:
      - state:/var/lib/varpulis
      - ./saas:/config:ro
      - type: bind
        source: ${VARPULIS_TLS_DIR:?must be the absolute path of a directory with cert.pem and key.pem}
        target: /tls
        read_only: true
    healthcheck: {test: [CMD, varpulis-health], interval: 5s, timeout: 10s, retries: 12}
    stop_grace_period: 40s
    restart: unless-stopped

  prometheus:
    extends: {file: single.yml, service: prometheus}

  grafana:
    extends: {file: single.yml, service: grafana}

volumes:
  state:
  prometheus:
