# usage: ./dev release --key FILE | --check [FOLDER]
# packages of the commit for x86-64 and ARM in build/dist/, with bills of materials, checksums and their signature; --check: build it again without any cache, and compare
. tools/dev/shared/release.sh

case ${1:-} in
  --key)
    key=${2:?--key needs the file of a private key}
    # Before the hour that the build takes.
    sign "$key" dev >/dev/null || fail "openssl cannot sign with $key; docs/guide/releases.md tells how to make a key"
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
    [ -f "$released/SHA256SUMS" ] || fail "$released has no SHA256SUMS: name the folder of a release, or make one by ./dev release --key FILE"
    (cd "$released" && sha256sum --check --quiet --ignore-missing SHA256SUMS) || fail "the files in $released are not those of its SHA256SUMS"
    # Another folder, at another depth, and nothing that was compiled or fetched before.
    rm -rf build/again
    export_commit build/again/source
    CCACHE_DIR=$PWD/build/again/ccache make_release build/again/source build/again/dist
    diff "$released/SHA256SUMS" build/again/dist/SHA256SUMS >&2 ||
      fail "build/again/dist differs from $released. The bills of materials tell whether commit, compiler and libraries were the same"
    say "the same bytes in all $(wc -l <"$released/SHA256SUMS") files"
    rm -rf build/again
    ;;
  *) fail "release needs --key FILE or --check, found '${1:-}'" ;;
esac
