# Fresh Debian systems in a folder, to make and to try packages in. Sourced by commands; needs root and a Debian machine, whose
# package sources they use too.

roots=$PWD/build/roots

# base_of <codename>: makes the minimal system once, as an archive.
base_of() {
  local suite=$1 made here sources mirror
  [ ! -f "$roots/$suite.tar" ] || return 0
  [ "$(id -u)" = 0 ] || fail "creating a Debian test system requires root"
  command -v apt-get >/dev/null || fail "apt-get not found: creating a Debian test system requires a Debian host"
  require roots
  mkdir -p "$roots"
  here=$(. /etc/os-release && echo "$VERSION_CODENAME")
  sources=$(apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' 'Origin: Debian' |
    sort -u | sed -nE "s/ $here(-updates|-security)? / $suite\1 /p")
  mirror=$(awk -v suite="$suite" '$3 == suite { print $2; exit }' <<<"$sources")
  [ -n "$mirror" ] || fail "apt has no mirror of Debian $here: run apt-get update"
  say "building a minimal Debian $suite"
  made=$(mktemp -d "$roots/$suite.XXXXXX")
  debootstrap --variant=minbase --include=ca-certificates "$suite" "$made" "$mirror" >"$roots/$suite.log" 2>&1 ||
    { tail -n 5 "$roots/$suite.log" >&2; rm -rf "$made"; fail "debootstrap failed"; }
  echo "$sources" >"$made/etc/apt/sources.list"
  # Proxies and the like.
  apt-config dump | grep -E '^Acquire::(http|https|Check-[A-Za-z-]*|Retries)(::| )' >"$made/etc/apt/apt.conf.d/00host" || true
  # Nothing here has to outlive a power failure.
  echo force-unsafe-io >"$made/etc/dpkg/dpkg.cfg.d/quick"
  tar -C "$made" -cf "$roots/$suite.part" . && mv "$roots/$suite.part" "$roots/$suite.tar"
  rm -rf "$made"
}

# fresh_root <codename>: unpacks a new system; prints its folder. Remove it with rm -rf.
fresh_root() {
  local root
  base_of "$1"
  root=$(mktemp -d "$roots/$1.XXXXXX")
  tar -C "$root" -xf "$roots/$1.tar"
  chmod 755 "$root"
  cp /etc/resolv.conf /etc/hosts "$root/etc/"
  echo "$root"
}

# trust_host_authorities <folder>: the package registries may be behind a proxy. pip and Node have to be pointed to $authorities.
authorities=/etc/ssl/certs/ca-certificates.crt
trust_host_authorities() {
  cp -rL /usr/local/share/ca-certificates/. "$1/usr/local/share/ca-certificates/"
  in_root "$1" update-ca-certificates >"$roots/certificates.log"
}

# copy_micromamba <folder>: lets ./dev install its compilers there (toolchain.sh).
copy_micromamba() {
  command -v micromamba >/dev/null || fail "micromamba is not installed, and the test system needs it for GCC. Hint: install micromamba"
  install "$(command -v micromamba)" "$1/usr/local/bin/"
}

# in_root <folder> <command>...: runs it there as root. Mounts are in a name space of their own and go with the command.
in_root() {
  local root=$1
  shift
  env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 TERM=dumb DEBIAN_FRONTEND=noninteractive \
    unshare --mount --pid --fork --kill-child bash -c 'set -e; root=$1; shift
      mount -t proc proc "$root/proc"; mount --rbind /dev "$root/dev"; mount --rbind /sys "$root/sys"
      exec chroot "$root" "$@"' in_root "$root" "$@" </dev/null
}
