# usage: ./dev wheel [--sdist | --arm | --cross [TARGET...] | --wine | PYTHON...]
# build manylinux wheels from the release build into build/wheel/dist, for the system's Python and later ones, or for the given ones; --sdist: the source archive; --arm, --cross: for Linux on ARM, or Windows and macOS, into build/wheel/cross; --wine: build and test the Windows wheel
[[ ${1:-} != -* || $1 =~ ^--(sdist|arm|cross|wine)$ ]] || fail "unknown option '$1'. Hint: wheel accepts --sdist, --arm, --cross, --wine, or Python interpreters"
exec </dev/null
. tools/dev/shared/wheel.sh
require wheel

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

interpreters=("$@")
if [ $# = 0 ]; then
  interpreters=("$python")
  if [[ $("$python" --version) == "Python 3.11."* ]]; then
    if command -v micromamba >/dev/null; then
      interpreters+=("$(python_of_version 3.12)")
    else
      say "note: building only for Python 3.11. Hint: for the abi3 wheel, install micromamba or pass the path of a later Python"
    fi
  fi
fi

[ -n "${VARPULIS_RELEASE_BUILD:-}" ] || ./dev console --build
rm -f build/wheel/dist/*.whl
for interpreter in "${interpreters[@]}"; do
  plain_wheel "$interpreter"
  manylinux_wheel build/wheel/plain/*.whl build/wheel/dist
done
ls build/wheel/dist/*.whl
