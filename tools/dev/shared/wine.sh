# Wine for tests, with a prefix of its own in build/wine. Sourced by commands.

# Starts Wine's server and services, and stops them when the shell exits. If a test started them, they would inherit its pipes and keep them open.
start_wine() {
  [ "$(uname -m)" = x86_64 ] || fail "Wine requires an x86-64 host, and this one is $(uname -m). Hint: ./dev windows --build skips the tests"
  require wine
  # The overrides disable the Mono and Gecko downloads, desktop menu entries and the crash dialog. The locale is the encoding of file names.
  export WINEPREFIX=$PWD/build/wine WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe,winedbg.exe=d LC_ALL=C.UTF-8
  unset DISPLAY
  mkdir -p "$WINEPREFIX"
  wineserver --persistent >build/wine.log 2>&1 ||
    fail "could not start Wine in build/wine. Hint: wait for the other test run, or stop it with WINEPREFIX=$WINEPREFIX wineserver --kill"
  trap 'wineserver --kill' EXIT
  wine wineboot >>build/wine.log 2>&1 || fail "could not initialize Wine. Hint: see build/wine.log"
}
