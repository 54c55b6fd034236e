# usage: ./dev tidy [--mark | --since COMMIT] [--list] [path...]
# run clang-tidy, ruff and mypy on code changed after the commit in tools/last_linted, or after COMMIT; --mark: if it passes, record HEAD there; --list: only list the files
marker=tools/last_linted
since=$(<$marker)
is_marking=false
case ${1:-} in
  --since) since=${2:?--since needs a commit}; shift 2 ;;
  --mark)
    [ $# = 1 ] || fail "unexpected argument '$2': --mark always checks all new code"
    [ -z "$(git status --porcelain)" ] || fail "--mark records HEAD, and the work tree has changes. Hint: commit them first"
    is_marking=true
    shift
    ;;
esac
commit=$(git rev-parse --verify --quiet "$since^{commit}") || fail "unknown commit '$since'. Hint: in a shallow clone, run git fetch --unshallow"
. tools/dev/shared/test_tools.sh
require build clients test tidy
python_checkers
git diff --quiet "$commit" -- '*_bench.cpp' || require bench
# Debian does not package the headers that this plugin needs.
git diff --quiet "$commit" -- clients/onnx || onnx_runtime
# The extension module belongs to another CMake project.
if ! git diff --quiet "$commit" -- python/native.cpp include/varpulis/varpulis_c.h; then
  . tools/dev/shared/wheel.sh
  require wheel
  wheel_tools
  module_headers=$PWD/include:$PWD/build/wheel/tools/nanobind/include:$("$python" -c 'import sysconfig; print(sysconfig.get_path("include"))')
fi
configure tidy -DVARPULIS_ONNX_ROOT="$PWD/build/onnx"
# clang-tidy reads headers by itself, but for the precompiled ones.
mapfile -t precompiled < <(ninja -C build/tidy -t targets all | sed -n 's/^\(.*\.pch\): .*/\1/p')
# Newer versions of ccache make the path of the header relative, and clang-tidy would then include it a second time.
CCACHE_DISABLE=1 nice ninja -C build/tidy -j "$jobs" --quiet "${precompiled[@]}" >&2 || fail "the precompiled headers cannot be built"
[ -z "${module_headers:-}" ] || export CPLUS_INCLUDE_PATH=$module_headers
PYTHONPATH=$PWD/build/python nice "$python" tools/new_code.py "$commit" build/tidy "clang-tidy-$clang" --jobs "$jobs" "$@"
if $is_marking; then
  git rev-parse HEAD >$marker
  say "commit $marker, so that later runs start here"
fi
