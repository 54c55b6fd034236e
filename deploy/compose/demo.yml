# Fraud rules on generated payments and logins. It needs only the Varpulis image. See docs/guide/containers.md.
#   export VARPULIS_API_KEY=choose-a-long-one
#   docker compose -f deploy/compose/demo.yml up -d
# The console is at http://127.0.0.1:9000.
name: varpulis-demo

x-varpulis: &varpulis
  image: ${VARPULIS_IMAGE:-varpulis}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  environment:
    VARPULIS_API_KEY: ${VARPULIS_API_KEY:?must be set to a long random key}
    VARPULIS_SERVER: http://varpulis:9000

services:
  varpulis:
    <<: *varpulis
    build: {context: ../.., dockerfile: deploy/docker/Dockerfile}
    command:
      - server
      - --bind=0.0.0.0
      - --state-dir=/var/lib/varpulis/state
    ports: ["127.0.0.1:9000:9000"]
    volumes: ["state:/var/lib/varpulis"]
    healthcheck: {test: [CMD, varpulis-health], interval: 5s, timeout: 10s, retries: 12}
    stop_grace_period: 40s

  # Deploys the programs in the directory, then exits.
  rules:
    <<: *varpulis
    pull_policy: never # the service `varpulis` provides the image
    command: [deploy-rules, --dir=/rules]
    volumes: ["./demo/rules:/rules:ro"]
    healthcheck: {disable: true}
    depends_on:
      varpulis: {condition: service_healthy}

  generator:
    <<: *varpulis
    pull_policy: never
    entrypoint: [tini, -g, --, sh, -c]
    # With this seed, every rule matches within 20 seconds.
    command: ["varpulis gen --schema fraud --seed 13 --rate 20 --duration 1d --realtime | varpulis run --quiet --dead-letter none /generator.vpl"]
    volumes: ["./demo/generator.vpl:/generator.vpl:ro"]
    healthcheck: {disable: true}
    depends_on:
      rules: {condition: service_completed_successfully}

volumes:
  state:
