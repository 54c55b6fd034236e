# usage: ./dev release --key FILE [--url URL] | --check [FOLDER]
# build HEAD for all five platforms in build/dist/, with SBOMs and signed checksums, resuming after an interruption; --url: where Homebrew and Scoop download it; --check: rebuild without caches to verify reproducibility
. tools/dev/shared/release.sh
[ -z "${VARPULIS_OPTIMIZE:-}" ] || fail "cannot release a quick build: VARPULIS_OPTIMIZE is '$VARPULIS_OPTIMIZE'. Hint: unset it"

case ${1:-} in
  --key)
    key=${2:?--key needs the file of a private key}
    if [ $# = 2 ]; then
      require release
      url=$(python3 -c 'import pathlib; print(pathlib.Path("build/dist").resolve().as_uri())')
      say "note: the Homebrew formula and the Scoop manifest will refer to $url. Hint: to publish them, pass --url"
    else
      [[ $# = 4 && $3 = --url ]] || fail "invalid arguments '${*:3}'. Hint: only --url URL can follow --key FILE"
      url=$4
    fi
    # Before the hours that the build takes.
    sign "$key" dev >/dev/null || fail "openssl cannot sign with $key. Hint: see docs/guide/releases.md to create a key"
    python3 tools/release/manifests.py "$url"
    python3 -m tools.stages require asan tsan fuzz
    check_release_host
    export_or_resume build/dist-source
    make_release build/dist-source build/dist.new
    finish_release build/dist.new "$key" "$url"
    rm -rf build/dist
    mv build/dist.new build/dist
    # The next release has the libraries of its own day.
    rm -rf build/dist-source/build/steps
    ls -l build/dist >&2
    for file in build/dist/*.cdx.json; do ./dev sbom --updates "$file"; done
    ;;
  --check)
    released=${2:-build/dist}
    [ -f "$released/SHA256SUMS" ] || fail "$released has no SHA256SUMS. Hint: pass a release directory, or create one with ./dev release --key FILE"
    (cd "$released" && sha256sum --check --quiet --ignore-missing SHA256SUMS) || fail "the files in $released do not match its SHA256SUMS"
    # Another folder, at another depth, and nothing that was compiled or fetched before.
    check_release_host
    rm -rf build/again
    export_commit build/again/source
    CCACHE_DIR=$PWD/build/again/ccache make_release build/again/source build/again/dist
    # The manifests depend on the publisher's URL.
    grep -vE '  varpulis\.(json|rb)$' "$released/SHA256SUMS" | diff - build/again/dist/SHA256SUMS >&2 ||
      fail "build/again/dist differs from $released. Hint: compare the commit, compiler and library versions in the SBOMs"
    say "reproduced all $(wc -l <build/again/dist/SHA256SUMS) packages and SBOMs"
    rm -rf build/again
    ;;
  *) fail "release needs --key FILE or --check, found '${1:-}'" ;;
esac
