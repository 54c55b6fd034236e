# usage: ./dev console [--build]
# build the console into build/release/varpulis and run its tests in a browser; --build: skip the tests
[[ ${1:-} =~ ^(|--build)$ ]] || fail "unknown option '$1'. Hint: console accepts --build"
exec </dev/null
. tools/dev/shared/test_tools.sh
console_packages

# The types of the console come from the program, which is then linked again with the console in it.
export VARPULIS=$PWD/build/release/varpulis
unset VARPULIS_CONSOLE_DIR
./dev build --release
inputs=$({
  "$VARPULIS" manual --format openapi
  find console -name node_modules -prune -o -type f ! -name openapi.d.ts -print0 | sort -z | xargs -0 sha256sum
} | sha256sum)
if [ ! -f build/console/licenses.txt ] || [ ! -f build/console.inputs ] || [ "$(<build/console.inputs)" != "$inputs" ]; then
  npm run --prefix console --silent build -- --logLevel warn || fail "the console could not be built"
  node console/tools/notices.mjs build/console/licenses.txt
  echo "$inputs" >build/console.inputs
  ./dev build --release
fi

if [ $# = 0 ]; then
  require test
  cluster_servers
  suite release --kinds console
fi
