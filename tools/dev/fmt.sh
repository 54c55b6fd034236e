# usage: ./dev fmt [--all] [--check]
# format the new lines of C++, as lint wants them, or all files; --check only tells
all=false
check=()
for argument in "$@"; do
  case $argument in
    --all) all=true ;;
    --check) check=(--dry-run --Werror) ;;
    *) fail "fmt knows --all and --check, found $argument" ;;
  esac
done
require lint
$all || exec python3 tools/formatting.py "$@"
git ls-files -- '*.cpp' '*.h' ':!editors/' ':!tools/dev/shared/templates/' | xargs -r "clang-format-$clang" -i "${check[@]}"
