# usage: ./dev test [name]
# unit tests, scenarios, lint and script tests, or only those that match the name
exec </dev/null
require build clients test lint
node_servers
amazon_server
request_maker
assistant_clients
kafka_server
. tools/dev/shared/nats_server.sh
nats_server || say "nats-server could not be built: pipelines that survive their machine are not tried"
editor_tools
build dev
exec python3 tools/dev/shared/run_tests.py --preset dev "$@"
