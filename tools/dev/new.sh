# usage: ./dev new operator|function|aggregate|scenario NAME
# start a new one: its file, its scenario and its word in the list
require lint
python3 tools/dev/shared/new.py "$@"
# How the lines of a template break depends on the name.
python3 tools/formatting.py >/dev/null || true
