# usage: ./dev lint
# check layering, naming and other project rules (seconds)
require lint
exec python3 tools/lint.py
