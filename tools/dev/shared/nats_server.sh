# The nats-server of a cluster, for tests and for the package varpulis-cluster. Sourced by commands. Distributions have one that is too
# old, and a Go that is too old to build a newer one (docs/adr/0018-journals-in-jetstream.md).

nats_version=v2.15.3
nats_go_version=go1.26.11  # the `toolchain` of its go.mod

# go_toolchain: fetches the Go of nats_go_version into GOMODCACHE, as a module that any Go can fetch and verify; prints its folder.
go_toolchain() {
  local module root file
  module=golang.org/toolchain@v0.0.1-$nats_go_version.$(go env GOHOSTOS)-$(go env GOHOSTARCH)
  go mod download "$module" >&2 || return
  root=$GOMODCACHE/$module
  # A module has neither files that may be executed nor modules within it.
  chmod +x "$root"/bin/* "$root"/pkg/tool/*/* || return
  for file in "$root"/src/{,cmd/}_go.mod; do cp "$file" "${file%_go.mod}go.mod" || return; done
  echo "$root"
}

# go_notices <toolchain> <program>: the licences of all that the program contains.
go_notices() {
  local module
  for module in $("$1/bin/go" version -m "$2" | awk '$1 == "mod" || $1 == "dep" { print $2 "@" $3 }') "${1#"$GOMODCACHE"/}"; do
    printf '======== Contained: %s\n\n' "$module"
    compgen -G "$GOMODCACHE/$module/LICENSE*" >/dev/null || { say "$module has no licence"; return 1; }
    find "$GOMODCACHE/$module" -maxdepth 1 -type f \( -name 'LICENSE*' -o -name 'NOTICE*' -o -name PATENTS \) -print0 | sort -z | xargs -0 cat
    echo
  done
}

# nats_server: makes build/engines/nats-server and nats-server.copyright, unless they are there in this version.
nats_server() (
  folder=$PWD/build/engines
  [ ! -s "$folder/nats-server.copyright" ] || [ "$("$folder/nats-server" --version 2>&1)" != "nats-server: $nats_version" ] || exit 0
  command -v go >/dev/null || require go
  say "building nats-server $nats_version"
  mkdir -p "$folder" && scratch=$(mktemp -d "$folder/new.XXXXXX") && cd "$scratch" || exit
  trap 'rm -rf "$scratch"' EXIT
  export GOPATH=$scratch GOMODCACHE=$scratch/modules GOCACHE=$scratch/cache GOBIN=$scratch GOFLAGS=-modcacherw GOTOOLCHAIN=local CGO_ENABLED=0
  toolchain=$(go_toolchain) || exit
  GOROOT=$toolchain nice "$toolchain/bin/go" install -p "$jobs" -trimpath -ldflags '-s -w' "github.com/nats-io/nats-server/v2@$nats_version" >log 2>&1 ||
    { tail -n 15 log >&2; exit 1; }
  GOROOT=$toolchain go_notices "$toolchain" nats-server >nats-server.copyright && mv nats-server nats-server.copyright "$folder"
)
