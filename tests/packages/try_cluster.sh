#!/usr/bin/env bash
# usage: try_cluster.sh PREFIX [PORT NATS_PORT MACHINE_PORT]
# The program and the cluster are installed below PREFIX: a coordinator finds its nats-server there, and a pipeline survives its machine.
set -euo pipefail
prefix=$1 port=${2:-19100} nats_port=${3:-19122} machine_port=${4:-19200}
varpulis=$prefix/bin/varpulis

grep -q 'Contained: .*/nats-server/' "$prefix/share/doc/varpulis-cluster/nats-server.copyright"
grep -q 'Apache License' "$prefix/share/doc/varpulis-cluster/nats-server.copyright"
grep -q 'Contained: go.etcd.io/etcd/server/' "$prefix/share/doc/varpulis-cluster/etcd.copyright"
grep -q '^EnvironmentFile=/etc/varpulis/machine.env' "$prefix/lib/systemd/system/varpulis-machine.service"
grep -q '^VARPULIS_JOIN_TOKEN=$' "$prefix/share/varpulis/machine.env"
for role in coordinator worker; do
  grep -q "^EnvironmentFile=/etc/varpulis/$role.env" "$prefix/lib/systemd/system/varpulis-$role.service"
  grep -q '^VARPULIS_API_KEY=$' "$prefix/share/varpulis/$role.env"
done

folder=$(mktemp -d)
cd "$folder"
trap 'status=$?; kill $(jobs -p) || true; wait; [ $status = 0 ] || cat log; rm -rf "$folder"' EXIT

# await <expression>: until the status of the cluster has it.
await() {
  for _ in $(seq 400); do
    "$varpulis" cluster status >status 2>&1 || true
    if grep -qE "$1" status; then return; fi
    sleep 0.2
  done
  cat status
  return 1
}

export VARPULIS_SERVER=http://127.0.0.1:$port VARPULIS_API_KEY=of-the-trial no_proxy=127.0.0.1
"$varpulis" coordinator --port "$port" --nats-port "$nats_port" --state-dir coordinator --checkpoint-store store --heartbeat-interval 500ms --heartbeat-timeout 3s >>log 2>&1 &
await '^JetStream is up'
"$varpulis" server --coordinator "$VARPULIS_SERVER" --port 0 --state-dir first --worker-id first >>log 2>&1 &
first=$!
await '^1 of 1 workers'
echo 'stream Hot = Reading .where(celsius > 90) .emit(celsius: celsius)' >hot.vpl
"$varpulis" deploy hot.vpl >>log
await 'hot +running +first +replicated'
"$varpulis" server --coordinator "$VARPULIS_SERVER" --port 0 --state-dir second --worker-id second >>log 2>&1 &
{ kill -KILL "$first"; wait "$first" || true; } 2>>log
await 'hot +running +second +replicated'

# A machine finds its etcd there.
"$varpulis" cluster init --state-dir machine --address 127.0.0.1 --port "$machine_port" --worker-port $((machine_port + 1)) >>log 2>&1 &
VARPULIS_SERVER=http://127.0.0.1:$machine_port await '^1 of 1 workers'
echo "the cluster in $prefix: a pipeline has survived its machine"
