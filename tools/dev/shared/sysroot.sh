# The libraries of this distribution for arm64, in build/sysroot. They are unpacked, not installed: apt would replace packages of this machine
# whose versions differ, and some cannot be there for two architectures. Sourced by commands.

sysroot=$PWD/build/sysroot

# unpack_into <root> <package file>: its files, and what dpkg would know of it, so that dpkg-query and dpkg-shlibdeps can be asked.
unpack_into() {
  local root=$1 file=$2 name part database=$1/var/lib/dpkg
  name=$(dpkg-deb -f "$file" Package)
  [ "$(dpkg-deb -f "$file" Multi-Arch)" != same ] || name+=:arm64
  dpkg-deb --fsys-tarfile "$file" | tar -xvf - -C "$root" | sed -E 's|^\./$|/.|; s|^\./|/|; s|(.)/$|\1|' >"$database/info/$name.list"
  dpkg-deb -e "$file" "$root/control"
  for part in shlibs symbols; do [ ! -f "$root/control/$part" ] || mv "$root/control/$part" "$database/info/$name.$part"; done
  { echo "Status: install ok installed"; cat "$root/control/control"; echo; } >>"$database/status"
  rm -r "$root/control"
}

# make_sysroot: unless it is there with the packages that are needed today. Remove it to get newer versions.
make_sysroot() {
  local wanted settings file link new=$sysroot.new
  . tools/dev/shared/packages.sh
  . tools/dev/shared/apt_apart.sh
  wanted=$({ packages_of build; packages_of clients; echo libgtest-dev libgmock-dev libstdc++6; } | tr ' ' '\n' | grep -E -- '^lib|-dev$' | sort -u)
  [ "$(cat "$sysroot/wanted" 2>/dev/null)" != "$wanted" ] || return 0
  say "unpacking the libraries for arm64"
  rm -rf "$new"
  mkdir -p "$new/var/lib/dpkg/info"
  echo 1 >"$new/var/lib/dpkg/info/format"
  settings=$(apt_apart "$new/apt" arm64)
  apt-get -c "$settings" -qq update >&2 && apt-get -c "$settings" -qq install -y --download-only --no-install-recommends $wanted >&2 ||
    fail "apt-get could not fetch the arm64 libraries. Hint: use package sources that provide arm64, such as Debian's"
  for file in "$new"/apt/archives/*.deb; do unpack_into "$new" "$file"; done
  rm -r "$new/apt"
  # Links to absolute paths would lead to the files of this machine.
  while IFS= read -r -d '' link; do ln -sfnr "$new$(readlink "$link")" "$link"; done < <(find "$new" -type l -lname '/*' -print0)
  [ -e "$new/lib" ] || ln -s usr/lib "$new/lib"
  echo "$wanted" >"$new/wanted"
  rm -rf "$sysroot"
  mv "$new" "$sysroot"
}
