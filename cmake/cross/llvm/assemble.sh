#!/bin/bash
# usage: assemble.sh SOURCE -o OBJECT. assemble.specs makes GCC call this in place of the GNU assembler.
# LLVM rejects .ident and a repeated .linkonce. The substitutions stand for -muse-unaligned-vector-move.
set -o pipefail
awk '$1 == ".section" { section = $2 }
     $1 == ".ident" || ($1 == ".linkonce" && seen[section]++) { next }
     /^\tvmov/ { sub(/vmovap/, "vmovup"); sub(/vmovdqa/, "vmovdqu") }
     { print }' "$1" | clang-22 -target x86_64-w64-mingw32 -x assembler -c - "${@:2}"
