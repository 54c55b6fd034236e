# Runs a compiler command, after removing the precompiled header that it is about to replace. ccache would take the old file for
# an input and miss. The new header would differ from the cached one, so every file that uses it would miss too.
previous=
for argument; do
  case $previous:$argument in -o:*.gch | -o:*.pch) rm -f "$argument" ;; esac
  previous=$argument
done
exec "$@"
