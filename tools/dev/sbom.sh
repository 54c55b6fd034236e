# usage: ./dev sbom [--updates [FILE]]
# the bill of materials of the release build, checked against the linker; --updates: which of its parts, or those in FILE, Debian has fixed since
exec </dev/null
[[ ${1:-} =~ ^(|--updates)$ ]] || fail "sbom knows --updates, found $1"
file=${2:-build/release/varpulis.cdx.json}
if [ $# -lt 2 ]; then
  ./dev build --release
  python3 tools/release/sbom.py build/release "$file" --console build/console --engines build/engines
fi
if [ $# -gt 0 ]; then
  . tools/dev/shared/apt_apart.sh
  architecture=$(python3 tools/release/updates.py "$file" --architecture)
  settings=$(apt_apart "$PWD/build/updates/$architecture" "$architecture")
  python3 tools/release/updates.py "$file" --apt "$settings"
fi
