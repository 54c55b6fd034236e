# usage: ./dev tidy [--since COMMIT [--list]] [file...]
# clang-tidy on the changed C++ files, or on these; --since: on the lines that came after a commit, with ruff and mypy on Python; --list: only tell what it would read
since=
if [ "${1:-}" = --since ]; then
  since=$(git rev-parse --verify --quiet "${2:?--since needs a commit}^{commit}") || fail "there is no commit '$2'"
  shift 2
fi
require build clients test tidy
configure clang
# clang-tidy reads headers by itself, but for the precompiled ones.
mapfile -t precompiled < <(ninja -C build/clang -t targets all | sed -n 's/^\(.*\.pch\): .*/\1/p')
nice ninja -C build/clang -j "$jobs" --quiet "${precompiled[@]}" || fail "the precompiled headers cannot be built"
if [ -n "$since" ]; then
  python_tools
  exec nice python3 tools/new_code.py "$since" build/clang "clang-tidy-$clang" --jobs "$jobs" "$@"
fi
files=("$@")
if [ $# = 0 ]; then
  mapfile -t files < <(git diff --name-only --diff-filter=d HEAD -- '*.cpp'; git ls-files --others --exclude-standard -- '*.cpp')
fi
[ ${#files[@]} -gt 0 ] || { say "no C++ file has changed; name some"; exit 0; }
printf '%s\n' "${files[@]}" | nice xargs -P "$jobs" -n 1 "clang-tidy-$clang" -p build/clang --quiet \
  2> >(grep -vE "^[0-9]+ warnings? generated" >&2)
