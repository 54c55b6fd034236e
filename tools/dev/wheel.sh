# usage: ./dev wheel [--sdist | --arm | --cross [TARGET...] | --wine]
# build the manylinux wheel from the release build into build/wheel/dist; --sdist: the source archive; --arm, --cross: for Linux on ARM, or Windows and macOS, into build/wheel/cross; --wine: build and test the Windows wheel
[[ ${1:-} =~ ^(|--sdist|--arm|--cross|--wine)$ ]] || fail "unknown option '$1'. Hint: wheel accepts --sdist, --arm, --cross and --wine"
exec </dev/null
. tools/dev/shared/wheel.sh
require build wheel

if [ "${1:-}" = --sdist ]; then
  wheel_tools
  with_wheel_tools "$python" -m build --sdist --no-isolation --skip-dependency-check --outdir build/wheel/dist
  exec ls build/wheel/dist/*.tar.gz
fi

. tools/dev/shared/cross_package.sh
case ${1:-} in
  --arm) arm_wheel; exit ;;
  --cross) for_cross_targets cross_wheel "${@:2}"; exit ;;
  --wine) for_cross_targets cross_wheel windows; try_windows_wheel; exit ;;
esac

[ -n "${VARPULIS_RELEASE_BUILD:-}" ] || ./dev console --build
rm -f build/wheel/dist/*.whl
plain_wheel
manylinux_wheel build/wheel/plain/*.whl build/wheel/dist
ls build/wheel/dist/*.whl
