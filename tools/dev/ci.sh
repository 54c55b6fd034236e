# usage: ./dev ci
# what CI runs: lint, tidy over the last three commits, the release build, the console, the bill of materials, the demonstration, test
exec </dev/null
phase() {
  local name=$1 start=$SECONDS
  shift
  say "== $name"
  "$@" || fail "$name failed"
  say "== $name: $((SECONDS - start)) s"
}
phase packages require build clients test lint
phase lint ./dev lint
# Older commits had their turn. A clone without them has nothing to compare with.
if git rev-parse --verify --quiet HEAD~3 >/dev/null; then phase tidy ./dev tidy --since HEAD~3; fi
phase release ./dev build --release
phase console ./dev console
phase sbom ./dev sbom --updates
phase build ./dev build
phase demo ./dev demo --fast
say "== test"
exec ./dev test  # prints its own timings, and the closing line as the last one
