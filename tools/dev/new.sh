# usage: ./dev new operator|function|aggregate|scenario NAME
# generate the source file and scenario from templates, and register them in the build
require lint
python3 tools/dev/shared/new.py "$@"
# How the lines of a template break depends on the name.
python3 tools/formatting.py >/dev/null || true
