# The nats-server and the etcd of a cluster, for tests and for the package varpulis-cluster. Sourced by commands. Distributions have
# versions that are too old, and a Go that is too old to build newer ones (docs/adr/0018-journals-in-jetstream.md).

nats_version=v2.15.4
etcd_version=v3.6.18  # a later minor version needs a tested upgrade of the stored directories
engines_go_version=go1.27.5

# go_toolchain: fetches the Go of engines_go_version into GOMODCACHE, as a module that any Go can fetch and verify; prints its folder.
go_toolchain() {
  local module root file
  module=golang.org/toolchain@v0.0.1-$engines_go_version.$(go env GOHOSTOS)-$(go env GOHOSTARCH)
  go mod download "$module" >&2 || return
  root=$GOMODCACHE/$module
  # A module has neither files that may be executed nor modules within it.
  chmod +x "$root"/bin/* "$root"/pkg/tool/*/* || return
  for file in "$root"/src/{,cmd/}_go.mod; do cp "$file" "${file%_go.mod}go.mod" || return; done
  echo "$root"
}

# enter_go <folder>: moves this subshell into a temporary directory below the folder, with that Go and empty caches. Sets `toolchain`.
enter_go() {
  require go
  mkdir -p "$1" && scratch=$(mktemp -d "$1/new.XXXXXX") && cd "$scratch" || return
  trap 'rm -rf "$scratch"' EXIT
  export GOPATH=$scratch GOMODCACHE=$scratch/modules GOCACHE=$scratch/cache GOBIN= GOFLAGS=-modcacherw GOTOOLCHAIN=local CGO_ENABLED=0
  toolchain=$(go_toolchain) || return
  export GOROOT=$toolchain PATH=$toolchain/bin:$PATH GOARCH= GOAMD64=v1 GOARM64=v8.0
  export GOGC=400  # the compiler collects garbage less often
}

# go_notices <toolchain> <program>: the licences of all that the program contains.
go_notices() {
  local module
  for module in $("$1/bin/go" version -m "$2" | awk '$1 == "mod" || $1 == "dep" { print $2 "@" $3 }') "${1#"$GOMODCACHE"/}"; do
    printf '======== Contained: %s\n\n' "$module"
    compgen -G "$GOMODCACHE/$module/LICENSE*" >/dev/null || { say "$module has no license file"; return 1; }
    find "$GOMODCACHE/$module" -maxdepth 1 -type f \( -name 'LICENSE*' -o -name 'NOTICE*' -o -name PATENTS \) -print0 | sort -z | xargs -0 cat
    echo
  done
}

# has_engine <name> <first line of its --version>, in $folder, run by $emulator
has_engine() {
  [ -s "$folder/$1.copyright" ] && [ "$($emulator "$folder/$1" --version 2>&1 | sed -n 1p)" = "$2" ]
}

build_nats-server() {
  go install "${go_options[@]}" "github.com/nats-io/nats-server/v2@$nats_version" && find bin -name nats-server -exec mv {} . \;
}

# `go install` refuses a module that replaces others, as that of etcd does. One that requires it gets the same versions of everything.
build_etcd() {
  mkdir module && (cd module && go mod init engines && go get "go.etcd.io/etcd/server/v3@$etcd_version" &&
    go build "${go_options[@]}" -o ../etcd go.etcd.io/etcd/server/v3)
}

# engines [arm64]: makes nats-server and etcd in build/engines, each with its .copyright, unless they are there in these versions. They share one
# Go and what it has compiled. With an argument they are for ARM, in build/engines-arm64.
engines() (
  folder=$PWD/build/engines${1:+-$1} emulator=${1:+qemu-aarch64} missing=()
  has_engine nats-server "nats-server: $nats_version" || missing+=(nats-server)
  has_engine etcd "etcd Version: ${etcd_version#v}" || missing+=(etcd)
  [ ${#missing[@]} != 0 ] || exit 0
  enter_go "$folder" || exit
  export GOARCH=${1:-}
  go_options=(-p "$jobs" -trimpath -buildvcs=false -gcflags=all=-dwarf=false -ldflags '-s -w')
  renice -n 10 "$BASHPID" >log 2>&1 || true
  for engine in "${missing[@]}"; do
    say "building $engine"
    "build_$engine" >log 2>&1 || { tail -n 15 log >&2; exit 1; }
    go_notices "$toolchain" "$engine" >"$engine.copyright" && mv "$engine" "$engine.copyright" "$folder" || exit
  done
)
