# usage: ./dev sbom [--updates [FILE]]
# generate the SBOM of the release build and verify it against the linker maps; --updates: list Debian updates for its components, or for those in FILE
exec </dev/null
[[ ${1:-} =~ ^(|--updates)$ ]] || fail "unknown option '$1'. Hint: sbom accepts --updates"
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
