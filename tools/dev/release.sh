# usage: ./dev release --key FILE | --check [FOLDER]
# build x86-64 and ARM packages of HEAD in build/dist/, with SBOMs and signed checksums; --check: rebuild without caches to verify reproducibility
. tools/dev/shared/release.sh

case ${1:-} in
  --key)
    key=${2:?--key needs the file of a private key}
    # Before the hour that the build takes.
    sign "$key" dev >/dev/null || fail "openssl cannot sign with $key. Hint: see docs/guide/releases.md to create a key"
    export_commit build/dist-source
    take_caches build/dist-source
    make_release build/dist-source build/dist.new
    sign "$key" build/dist.new/SHA256SUMS >build/dist.new/SHA256SUMS.sig
    rm -rf build/dist
    mv build/dist.new build/dist
    ls -l build/dist >&2
    for file in build/dist/*.cdx.json; do ./dev sbom --updates "$file"; done
    ;;
  --check)
    released=${2:-build/dist}
    [ -f "$released/SHA256SUMS" ] || fail "$released has no SHA256SUMS. Hint: pass a release directory, or create one with ./dev release --key FILE"
    (cd "$released" && sha256sum --check --quiet --ignore-missing SHA256SUMS) || fail "the files in $released do not match its SHA256SUMS"
    # Another folder, at another depth, and nothing that was compiled or fetched before.
    rm -rf build/again
    export_commit build/again/source
    CCACHE_DIR=$PWD/build/again/ccache make_release build/again/source build/again/dist
    diff "$released/SHA256SUMS" build/again/dist/SHA256SUMS >&2 ||
      fail "build/again/dist differs from $released. Hint: compare the commit, compiler and library versions in the SBOMs"
    say "reproduced all $(wc -l <"$released/SHA256SUMS") files"
    rm -rf build/again
    ;;
  *) fail "release needs --key FILE or --check, found '${1:-}'" ;;
esac
