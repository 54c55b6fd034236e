#!/usr/bin/env bash
# usage: editors/install.sh neovim|helix|emacs|zed
# Puts what an editor needs for VPL where it looks for that; docs/guide/editors.md says what remains. It needs a C compiler.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
grammar=$here/tree-sitter-varpulis
data=${XDG_DATA_HOME:-$HOME/.local/share} settings=${XDG_CONFIG_HOME:-$HOME/.config}

# parser <file>: the grammar as a library.
parser() {
  mkdir -p "$(dirname "$1")"
  # Moved into place: an editor may have the old one open.
  "${CC:-cc}" -O2 -shared -fPIC -I "$grammar/src" "$grammar"/src/{parser,scanner}.c -o "$1.new"
  mv "$1.new" "$1"
}

# queries <folder>: how it is coloured, folded and indented.
queries() {
  mkdir -p "$1"
  cp "$grammar"/queries/*.scm "$1"
}

# Says what the Neovim on the PATH lacks, and ends if it cannot use anything.
check_neovim() {
  local version remedy="install Neovim 0.9 or newer (https://neovim.io); the plugin does not need to be reinstalled"
  version=$(nvim --version 2>/dev/null | sed -n '1s/^NVIM v\([0-9.]*\).*/\1/p') || true
  case $version in
    "") echo "note: could not detect nvim on the PATH; full support requires Neovim 0.9 or newer" ;;
    0.[0-6].*)
      echo "Error: Neovim $version is too old: it cannot load the plugin, so nothing was installed."
      echo "  Install Neovim 0.9 or newer (https://neovim.io), and run this again."
      exit 1 ;;
    0.[78].*)
      echo "warning: Neovim $version is older than 0.9, so some features are unavailable."
      echo "  works:         the file type and the language server (diagnostics, completion, renaming, formatting)"
      echo "  does not work: $([[ $version == 0.7.* ]] && echo "highlighting and ")folding with tree-sitter"
      echo "  to enable all: $remedy" ;;
  esac >&2
}

case ${1:-} in
  neovim)
    check_neovim
    to=$data/nvim/site/pack/varpulis/start/varpulis
    parser "$to/parser/varpulis.so"
    queries "$to/queries/varpulis"
    mkdir -p "$to/plugin"
    cp "$here/neovim/varpulis.lua" "$to/plugin/" ;;
  helix)
    to=$settings/helix/runtime
    parser "$to/grammars/varpulis.so"
    queries "$to/queries/varpulis" ;;
  emacs)
    to=${EMACS_FOLDER:-$HOME/.emacs.d}
    parser "$to/tree-sitter/libtree-sitter-varpulis.so"
    mkdir -p "$to/lisp"
    cp "$here/emacs/vpl-mode.el" "$to/lisp/" ;;
  zed)
    # Zed takes grammars from repositories: this one, as it is committed.
    to=$data/varpulis/zed
    mkdir -p "$to"
    cp -R "$here/zed/." "$to"
    queries "$to/languages/varpulis"
    rm -f "$to"/languages/varpulis/{folds,indents,locals}.scm
    cat >"$to/extension.toml" <<END
id = "varpulis"
name = "Varpulis"
description = "Language support for Varpulis VPL"
version = "0.5.0"
schema_version = 1
authors = ["The Varpulis authors"]
repository = "file://$(git -C "$here" rev-parse --show-toplevel)"

[grammars.varpulis]
repository = "file://$(git -C "$here" rev-parse --show-toplevel)"
rev = "$(git -C "$here" rev-parse HEAD)"
path = "editors/tree-sitter-varpulis"

[language_servers.varpulis]
name = "Varpulis"
languages = ["VPL"]
END
    ;;
  *) sed -n '2,3s/^# //p' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
esac
echo "installed into $to"
