# usage: ./dev test [name]
# unit tests, scenarios, lint and script tests, or only those that match the name
exec </dev/null
require build clients test lint
node_servers
amazon_server
request_maker
assistant_clients
kafka_server
. tools/dev/shared/engines.sh
engines || say "nats-server or etcd could not be built: pipelines that survive their machine, or three coordinators, are not tried"
editor_tools
build dev
exec python3 tools/dev/shared/run_tests.py --preset dev "$@"
