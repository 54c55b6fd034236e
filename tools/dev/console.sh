# usage: ./dev console [--build]
# build the console into build/release/varpulis and try it in a browser; --build: without that (needs Node)
is_tested=true
case ${1:-} in
  "") ;;
  --build) is_tested=false ;;
  *) fail "console knows --build, found $1" ;;
esac
command -v node >/dev/null && command -v npm >/dev/null && node -e 'process.exit(parseInt(process.versions.node) < 18 ? 1 : 0)' ||
  fail "the console is built with Node 18 or later and npm (Debian: apt-get install nodejs npm); all else works without them"
exec </dev/null

# What npm has installed is kept as long as the lock file stays the same.
if ! cmp -s console/package-lock.json console/node_modules/.installed-lock.json; then
  say "installing the packages of the console"
  npm ci --prefix console --ignore-scripts --no-audit --no-fund --loglevel error >&2 || fail "npm could not install the packages of the console"
  cp console/package-lock.json console/node_modules/.installed-lock.json
fi

# The types of the console come from the program, which is then linked anew with it.
export VARPULIS=$PWD/build/release/varpulis
unset VARPULIS_CONSOLE_DIR
./dev build --release
npm run --prefix console --silent build || fail "the console could not be built"
node console/tools/notices.mjs build/console/licenses.txt
./dev build --release

if $is_tested; then
  require browser
  . tools/dev/shared/engines.sh
  engines || say "etcd could not be built: the page of several coordinators is not tried"
  npm run --prefix console --silent test || fail "the console does not pass its tests"
fi
