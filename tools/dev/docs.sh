# usage: ./dev docs [--serve [PORT] | --screenshots]
# build the manual as a static site in build/docs/site and check its links; --serve: then serve it on 127.0.0.1 (default port: 8000); --screenshots: regenerate its screenshots instead
[[ $* =~ ^(--serve( [0-9]+)?|--screenshots)?$ ]] || fail "invalid arguments '$*'. Usage: ./dev docs [--serve [PORT] | --screenshots]"
if [ "${1:-}" = --screenshots ]; then
  require screenshots
  ./dev console --build
  rm -rf build/screenshots
  VARPULIS_PICTURES=$PWD/build/screenshots npm test --prefix console --silent -- screenshots.spec || fail "could not capture the screenshots"
  for picture in build/screenshots/*.png; do
    pngquant --force --strip --nofs --speed 1 --output "docs/guide/pictures/console/${picture##*/}" 128 "$picture"
  done
  exit
fi

. tools/dev/shared/test_tools.sh
require docs
site_generator
mkdir -p build/docs/pages
PYTHONPATH=$PWD/build/mkdocs:$PWD/tools "$python" -m mkdocs build --config-file tools/docs/mkdocs.yml ||
  fail "could not build the manual. Hint: docs/README.md must list every page, and every link must have a target"
[ $# = 0 ] || exec "$python" -m http.server --bind 127.0.0.1 --directory build/docs/site "${2:-8000}"
