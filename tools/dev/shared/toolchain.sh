# The compilers and interpreters that are newer than Debian's (docs/adr/0073-toolchain.md). Sourced by `require`.
# Those on the PATH are used if they are new enough. The others come from conda-forge, and the clones of a user share them.

python_version=$(<.python-version)

# required_version <tool>
required_version() {
  case $1 in
    g++) echo 16 ;;
    cmake) echo 4.4 ;;
    python3) echo "$python_version" ;;
    node) echo 26 ;;
    javac) echo 25 ;;
  esac
}

# The tools that a set of packages (packages.sh) needs.
tools_of() {
  case $1 in
    demo | build) echo g++ cmake ;;
    clang) echo g++ ;;  # for its C++ library
    tidy) echo g++ python3 ;;
    services | test | lint | wheel | docs | package | release | arm | cross) echo python3 ;;
    node) echo node python3 ;;  # a script packs the console
    java) echo javac ;;
  esac
}

# is_new_enough <command> <version>
is_new_enough() {
  local found option=--version
  [ "$1" != g++ ] || option=-dumpfullversion
  [[ $("$1" $option 2>/dev/null) =~ [0-9]+(\.[0-9]+)* ]] || return 1
  found=${BASH_REMATCH[0]}
  printf '%s\n' "$2" "$found" | sort --version-sort --check=quiet
}

# Makes conda-forge's GCC use the headers and libraries of the distribution, and record no path of its own in what it links.
wrap_gcc() {
  local prefix=$1 triple specs command
  triple=$(uname -m)-conda-linux-gnu
  specs=$(dirname "$("$prefix/bin/$triple-gcc" -print-libgcc-file-name)")/specs
  rm -f "$specs"  # it may be a hard link into micromamba's cache
  { "$prefix/bin/$triple-gcc" -dumpspecs; printf '*multilib:\n.:../lib:%s-linux-gnu ;\n\n' "$(uname -m)"; } >"$prefix/specs"
  mv "$prefix/specs" "$specs"
  for command in gcc cc c++ g++; do
    printf '#!/bin/sh\nexec "%s" --sysroot=/ "$@"\n' "$prefix/bin/$triple-$command" >"$tool_cache/bin/$command"
    chmod +x "$tool_cache/bin/$command"
  done
}

# conda-forge's Java has its own trust store, which lacks the authorities of a local proxy.
trust_local_authorities() {
  local store=$1/lib/jvm/lib/security/cacerts file
  cp "$store" "$store.new"  # the original may be a link
  while read -r file; do
    "$1/bin/keytool" -importcert -noprompt -keystore "$store.new" -storepass changeit -alias "$file" -file "$file" >&2 ||
      fail "could not add $file to the trust store of Java. Hint: check that it is a PEM certificate"
  done < <(find /usr/local/share/ca-certificates -name '*.crt' 2>/dev/null)
  mv "$store.new" "$store"
}

# install_tool <tool> <version>
install_tool() {
  local prefix=$tool_cache/$1-$2 packages commands=() command
  command -v micromamba >/dev/null ||
    fail "${1/javac/mvn with javac} $2 or later is not on the PATH. Hint: install it, or install micromamba, with which ./dev gets it from conda-forge"
  case $1 in
    g++) prefix=$tool_cache/gcc-$2 packages=("gxx_impl_linux-$(uname -m | sed s/x86_//)=$2") ;;
    cmake) packages=("cmake=$2") commands=(cmake cpack ctest) ;;
    python3) packages=("python=$2=*_cp${2/./}") commands=(python3 "python$2") ;;  # not the free-threaded build
    node) packages=("nodejs=$2") commands=(node npm npx) ;;
    javac) packages=("openjdk=$2" maven) commands=(java javac mvn) ;;
  esac
  say "installing $1 $2 into $prefix"
  rm -rf "$prefix"
  mkdir -p "$tool_cache/bin"
  micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "${packages[@]}" >&2 </dev/null ||
    fail "could not install ${packages[*]}. Hint: check that conda-forge is reachable"
  [ "$1" != g++ ] || wrap_gcc "$prefix"
  [ "$1" != javac ] || trust_local_authorities "$prefix"
  for command in "${commands[@]}"; do ln -sf "$prefix/bin/$command" "$tool_cache/bin/"; done
}

# Gives the clone a virtual environment, which shell.sh has put on the PATH.
make_python_environment() {
  local interpreter=python$python_version
  ! is_new_enough build/venv/bin/python3 "$python_version" || [ ! -x build/venv/bin/pip ] || return 0
  rm -rf build/venv
  hash -r
  is_new_enough "$interpreter" "$python_version" || interpreter=python3
  is_new_enough "$interpreter" "$python_version" || { install_tool python3 "$python_version" && hash -r; }
  "$interpreter" -m venv build/venv >&2 || fail "$interpreter could not create build/venv. Hint: install its module venv"
}

# python_modules <name> <requirement>...: installs them into that environment, once.
python_modules() {
  local record=build/venv/.installed-$1
  shift
  [ ! -f "$record" ] || [ "$(<"$record")" != "$*" ] || return 0
  say "installing $*"
  build/venv/bin/pip install --quiet --disable-pip-version-check "$@" >&2 </dev/null ||
    fail "could not install $*. Hint: check that the package registry is reachable"
  echo "$*" >"$record"
}

# install_missing_tools <set>...
install_missing_tools() {
  local set tool version
  for tool in $(for set in "$@"; do tools_of "$set"; done | sort -u); do
    version=$(required_version "$tool")
    if [ "$tool" = python3 ]; then
      make_python_environment
    elif ! is_new_enough "$tool" "$version" || { [ "$tool" = javac ] && ! command -v mvn >/dev/null; }; then
      install_tool "$tool" "$version"
    fi
    hash -r
  done
  for set in "$@"; do
    case $set in
      test | services) python_modules test aiosmtpd==1.4.6 websocket-client==1.9.2 pyyaml==6.0.5 cryptography==51.0.1 ;;
      cross) python_modules cross six==1.17.0 ;;  # for the generators of RE2
    esac
  done
}
