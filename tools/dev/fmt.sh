# usage: ./dev fmt [--all] [--check]
# format changed C++ lines; --all: format all files; --check: report differences without changing files
all=false
check=()
for argument in "$@"; do
  case $argument in
    --all) all=true ;;
    --check) check=(--dry-run --Werror) ;;
    *) fail "unknown option '$argument'. Hint: fmt accepts --all and --check" ;;
  esac
done
require lint
$all || exec python3 tools/formatting.py "$@"
git ls-files -- '*.cpp' '*.h' ':!editors/' ':!tools/dev/shared/templates/' | xargs -r "clang-format-$clang" -i "${check[@]}"
