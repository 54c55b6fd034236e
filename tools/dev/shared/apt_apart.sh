# apt_apart <folder> <architecture>: prints a file for apt's option -c. With it apt has the sources of this machine, but lists and downloads of its
# own in the folder, and takes nothing for installed. It needs no root. Sourced by commands.
apt_apart() {
  mkdir -p "$1"/{lists,archives}/partial
  touch "$1/status"
  cat >"$1/apt.conf" <<END
#clear APT::Architectures;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
APT::Architecture "$2";
APT::Architectures { "$2"; };
APT::Sandbox::User "$(id -un)";
Acquire::Languages "none";
Dir::State "$1";
Dir::State::status "$1/status";
Dir::Cache "$1";
END
  echo "$1/apt.conf"
}
