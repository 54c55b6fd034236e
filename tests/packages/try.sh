#!/usr/bin/env bash
# On a fresh Debian system without a compiler, with the packages in /packages: installs the program and the cluster, uses them, removes them and
# compares the files before and after; then builds the example with the library.
set -euo pipefail
cd /packages

files() {
  find / -xdev \( -path /proc -o -path /dev -o -path /packages -o -path /tmp -o -path /var/cache -o -path /var/log -o -path /var/lib/apt \
    -o -path '/var/lib/dpkg/*-old' \) -prune -o -print | sort
}

# try <program> <examples>
try() {
  "$1" demo >/dev/null
  "$1" run "$2/tour/hot.vpl" "$2/tour/machines.jsonl" | grep -q '"machine": "press", "celsius": 98.5'
  "$1" run -e 'connector Plant = database(url: "sqlite:///packages/plant.db", query: "SELECT hall FROM machines WHERE name = $1")
stream Hot = Reading .where(celsius > 98) .enrich(Plant, key: machine, fields: [hall]) .emit(hall: hall)' "$2/tour/machines.jsonl" |
    grep -q '"hall": "north"'
  (cd "$2/shop" && "$1" run -e 'table Customers = file("customers.csv") .key(user)
stream Local = Order .where(Customers[user].city == "Odense") .emit(name: Customers[user].name)' events.evt) | grep -q '"name": "Bob Krag"'
}

if command -v cc c++ g++ clang++; then echo "this system has a compiler"; exit 1; fi
apt-get update -qq
files >/tmp/before
apt-get install -y ./varpulis_*.deb >/tmp/install.log 2>&1 || { cat /tmp/install.log; exit 1; }
grep -E 'newly installed|additional disk space' /tmp/install.log
try varpulis /usr/share/doc/varpulis/examples
varpulis-lsp --help | grep -q 'language server (LSP)'
grep -q 'Contained in the console: vue ' /usr/share/doc/varpulis/copyright
grep -q '^\.TH' /usr/share/man/man1/varpulis.1
for file in bash-completion/completions/varpulis zsh/vendor-completions/_varpulis fish/vendor_completions.d/varpulis.fish; do
  test -s "/usr/share/$file"
done
mkdir /tmp/archive
tar -xf varpulis-[0-9]*.tar.gz -C /tmp/archive
(PATH=/bin && try /tmp/archive/varpulis-*/bin/varpulis /tmp/archive/varpulis-*/share/doc/varpulis/examples)
tar -xf varpulis-cluster-*.tar.gz -C /tmp/archive
./try_cluster.sh /tmp/archive/varpulis-*
rm -rf /tmp/archive

apt-get install -y ./varpulis-cluster_*.deb >/tmp/install.log 2>&1 || { cat /tmp/install.log; exit 1; }
[ "$(dpkg-query -W -f '${Depends}' varpulis-cluster)" = "varpulis (= $(dpkg-query -W -f '${Version}' varpulis))" ]
if compgen -G '/etc/systemd/system/*/varpulis*'; then echo "a service is enabled by itself"; exit 1; fi
./try_cluster.sh /usr

# What the C library recommends, and others suggest, came with us and would stay for their sake.
apt-get purge -y --auto-remove -o APT::AutoRemove::RecommendsImportant=false -o APT::AutoRemove::SuggestsImportant=false varpulis varpulis-cluster >/tmp/purge.log 2>&1 || { cat /tmp/purge.log; exit 1; }
files | diff /tmp/before - || { echo "these files have stayed"; exit 1; }
echo "the program and the cluster: installed, used, removed without a trace"

apt-get install -y --no-install-recommends ./libvarpulis-dev_*.deb g++ ninja-build >/tmp/install.log 2>&1 || { cat /tmp/install.log; exit 1; }
# The static library needs the compiler that built it. The loader does not know that compiler's runtime.
. tools/dev/shared/shell.sh
. tools/dev/shared/toolchain.sh
install_missing_tools build
LDFLAGS=-static-libstdc++ cmake -G Ninja -S embedding -B /tmp/example >/dev/null
cmake --build /tmp/example >/dev/null
/tmp/example/embedding | grep -q '"unit": "B2", "over": 6.5'
cc embedding/main.c -lvarpulis_c -o /tmp/example/c
/tmp/example/c | grep -q '"celsius": 95'
echo "the library: installed, and the C and C++ examples built with it"
