# Three coordinators and three workers. Each coordinator runs nats-server and an etcd member, and issues and renews their certificates.
#   export VARPULIS_API_KEY=choose-a-long-one
#   docker compose -f deploy/compose/cluster.yml up -d
# The API is at http://127.0.0.1:9100, and also on ports 9101 and 9102. See docs/guide/containers.md.
name: varpulis-cluster

x-varpulis: &varpulis
  image: ${VARPULIS_IMAGE:-varpulis}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck: {test: [CMD, varpulis-health], interval: 5s, timeout: 10s, retries: 24}
  restart: unless-stopped

x-environment: &environment
  VARPULIS_API_KEY: ${VARPULIS_API_KEY:?must be set to a long random key}
  VARPULIS_STATE_DIR: /var/lib/varpulis/state
  VARPULIS_SERVER: http://coordinator:9100
  VARPULIS_HEALTH_URL: http://127.0.0.1:9090/ready

x-coordinator: &coordinator
  <<: *varpulis
  command:
    - coordinator
    - --raft-peers=http://coordinator-1:9100,http://coordinator-2:9100,http://coordinator-3:9100
    - --checkpoint-store=jetstream
    - --bind=0.0.0.0
    - --metrics
    - --metrics-bind=0.0.0.0
    - --allow-network=${VARPULIS_ALLOW_NETWORK:-}
  networks: {default: {aliases: [coordinator]}}
  stop_grace_period: 40s

x-worker: &worker
  <<: *varpulis
  pull_policy: never # coordinator-1 provides the image
  entrypoint: [tini, --, varpulis-worker]
  command:
    - --coordinator=http://coordinator-1:9100,http://coordinator-2:9100,http://coordinator-3:9100
    - --bind=0.0.0.0
    - --metrics
    - --metrics-bind=0.0.0.0
    - --allow-network=${VARPULIS_ALLOW_NETWORK:-}
  depends_on:
    coordinator-1: {condition: service_healthy}
    coordinator-2: {condition: service_healthy}
    coordinator-3: {condition: service_healthy}
  stop_grace_period: 110s

services:
  coordinator-1:
    <<: *coordinator
    build: {context: ../.., dockerfile: deploy/docker/Dockerfile}
    environment: {<<: *environment, VARPULIS_RAFT_NODE_ID: "1", VARPULIS_NODE_NAME: coordinator-1}
    ports: ["127.0.0.1:9100:9100"]
    volumes: ["coordinator-1:/var/lib/varpulis"]
  coordinator-2:
    <<: *coordinator
    pull_policy: never
    environment: {<<: *environment, VARPULIS_RAFT_NODE_ID: "2", VARPULIS_NODE_NAME: coordinator-2}
    ports: ["127.0.0.1:9101:9100"]
    volumes: ["coordinator-2:/var/lib/varpulis"]
  coordinator-3:
    <<: *coordinator
    pull_policy: never
    environment: {<<: *environment, VARPULIS_RAFT_NODE_ID: "3", VARPULIS_NODE_NAME: coordinator-3}
    ports: ["127.0.0.1:9102:9100"]
    volumes: ["coordinator-3:/var/lib/varpulis"]
  worker-1:
    <<: *worker
    environment: {<<: *environment, VARPULIS_WORKER_ID: worker-1, VARPULIS_ADVERTISE_ADDRESS: "http://worker-1:9000"}
    volumes: ["worker-1:/var/lib/varpulis"]
  worker-2:
    <<: *worker
    environment: {<<: *environment, VARPULIS_WORKER_ID: worker-2, VARPULIS_ADVERTISE_ADDRESS: "http://worker-2:9000"}
    volumes: ["worker-2:/var/lib/varpulis"]
  worker-3:
    <<: *worker
    environment: {<<: *environment, VARPULIS_WORKER_ID: worker-3, VARPULIS_ADVERTISE_ADDRESS: "http://worker-3:9000"}
    volumes: ["worker-3:/var/lib/varpulis"]

volumes:
  coordinator-1:
  coordinator-2:
  coordinator-3:
  worker-1:
  worker-2:
  worker-3:
