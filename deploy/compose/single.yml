# A single server with a broker, simulated sensors, Prometheus and Grafana. See docs/guide/containers.md.
#   export VARPULIS_API_KEY=choose-a-long-one
#   docker compose -f deploy/compose/single.yml up -d
# Alerts are at http://127.0.0.1:9000, dashboards at http://127.0.0.1:3000.
name: varpulis

x-varpulis: &varpulis
  image: ${VARPULIS_IMAGE:-varpulis}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-key: &key
  VARPULIS_API_KEY: ${VARPULIS_API_KEY:?must be set to a long random key}

services:
  varpulis:
    <<: *varpulis
    build: {context: ../.., dockerfile: deploy/docker/Dockerfile}
    command:
      - server
      - --bind=0.0.0.0
      - --state-dir=/var/lib/varpulis/state
      - --metrics
      - --metrics-bind=0.0.0.0
      # Docker assigns the broker an address in one of these ranges.
      - --allow-network=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    environment:
      <<: *key
      VARPULIS_SERVER: http://127.0.0.1:9000 # for commands that `docker compose exec` runs
    ports: ["127.0.0.1:9000:9000"]
    volumes: ["state:/var/lib/varpulis"]
    healthcheck: {test: [CMD, varpulis-health], interval: 5s, timeout: 10s, retries: 12}
    stop_grace_period: 40s
    restart: unless-stopped

  # Deploys the programs in the directory, then exits.
  rules:
    <<: *varpulis
    pull_policy: never # the service `varpulis` provides the image
    command: [deploy-rules, --dir=/rules, "--server=http://varpulis:9000"]
    environment: *key
    volumes: ["./single/rules:/rules:ro"]
    healthcheck: {disable: true}
    depends_on:
      varpulis: {condition: service_healthy}
      broker: {condition: service_started}

  generator:
    <<: *varpulis
    pull_policy: never
    entrypoint: [tini, -g, --, sh, -c]
    command: ["varpulis gen --schema iot --rate 20 --duration 1d --realtime | varpulis run --quiet /sensors.vpl"]
    volumes: ["./single/sensors.vpl:/sensors.vpl:ro"]
    healthcheck: {disable: true}
    depends_on:
      rules: {condition: service_completed_successfully}
    restart: unless-stopped

  broker:
    image: docker.io/library/eclipse-mosquitto:2.0
    command: [mosquitto, -c, /mosquitto/config/mosquitto.conf]
    ports: ["127.0.0.1:1883:1883"]
    volumes: ["./single/mosquitto.conf:/mosquitto/config/mosquitto.conf:ro", "broker:/mosquitto/data"]
    restart: unless-stopped

  prometheus:
    image: docker.io/prom/prometheus:v2.53.4
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: ["127.0.0.1:9091:9090"]
    volumes:
      - ./single/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - ../prometheus/slo.yml:/etc/prometheus/slo.yml:ro
      - prometheus:/prometheus
    restart: unless-stopped

  grafana:
    image: docker.io/grafana/grafana:11.6.0
    # Local users get anonymous read access. No account has a default password.
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/varpulis/varpulis-overview.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./single/datasource.yml:/etc/grafana/provisioning/datasources/prometheus.yml:ro
      - ../grafana/provisioning/dashboards/varpulis.yml:/etc/grafana/provisioning/dashboards/varpulis.yml:ro
      - ../grafana/varpulis-overview.json:/var/lib/grafana/dashboards/varpulis/varpulis-overview.json:ro
      - ../grafana/varpulis-cluster.json:/var/lib/grafana/dashboards/varpulis/varpulis-cluster.json:ro
    depends_on: [prometheus]
    restart: unless-stopped

volumes:
  state:
  broker:
  prometheus:
