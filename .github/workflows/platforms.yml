# Builds and tests natively on the five release platforms. `./dev ci --full workflow` checks this file.
name: platforms
on:
  workflow_dispatch:
  push:
    tags: ["v*"]
  schedule:
    - cron: "17 2 * * 1,4"  # GitHub deletes a cache after seven days without use
permissions:
  contents: read

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 150
    container:
      image: debian:12
      options: --init --privileged  # tests create network and mount namespaces
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      - uses: mamba-org/setup-micromamba@v2  # ./dev installs the compilers with it
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0  # the gate reads earlier commits
          persist-credentials: false
      - uses: actions/cache/restore@v4
        id: cache
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/varpulis
          key: gate-${{ matrix.runner }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: gate-${{ matrix.runner }}-
      - run: git config --global --add safe.directory "$PWD" && ./dev ci
        env:
          CCACHE_MAXSIZE: 2G
      - uses: actions/cache/save@v4
        if: ${{ !cancelled() }}  # a failed test leaves valid objects
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/varpulis
          key: ${{ steps.cache.outputs.cache-primary-key }}

  # Windows and macOS compile the same third-party sources as a release.
  sources:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - shell: bash
        run: |
          . tools/dev/shared/shell.sh
          . tools/dev/shared/cross.sh
          cross_sources
          cd "$cross_cache"
          find -L sources -type f -print0 | tar --dereference --hard-dereference --null -T - -czf "$GITHUB_WORKSPACE/sources.tar.gz"
      - uses: actions/upload-artifact@v5
        with:
          name: sources
          path: sources.tar.gz

  native:
    name: ${{ matrix.preset }}
    needs: sources
    strategy:
      fail-fast: false
      matrix:
        include:
          - { preset: windows, runner: windows-2025, shell: "msys2 {0}", unit_tests: "OFF" }
          - { preset: macos-arm64, runner: macos-15, shell: bash, unit_tests: "ON" }
          - { preset: macos-x86_64, runner: macos-15-intel, shell: bash, unit_tests: "ON" }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 240
    defaults:
      run:
        shell: ${{ matrix.shell }}
    env:
      PRESET: ${{ matrix.preset }}
      XDG_CACHE_HOME: ${{ github.workspace }}/.cache
    steps:
      - name: Keep line endings
        shell: bash
        run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v6
        with:
          name: sources
      - if: runner.os == 'Windows'
        uses: msys2/setup-msys2@v2
        with:
          msystem: MINGW64
          install: make perl tar
          pacboy: cmake:p gcc:p lld:p ninja:p python:p
      - if: runner.os == 'macOS'
        uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - if: runner.os == 'macOS'
        name: Install the compiler and CMake
        run: |
          python3 -m pip install --target .cache/varpulis/cross/zig "$(grep -o 'ziglang==[0-9.]*' tools/dev/shared/cross.sh)"
          python3 -m pip install 'cmake>=4.4'
      - name: Build the libraries
        run: |
          mkdir -p .cache/varpulis/cross
          tar -xzf sources.tar.gz -C .cache/varpulis/cross
          cmake -G Ninja -S cmake/cross/libraries -B build/libraries --toolchain "$PWD/cmake/cross/$PRESET.cmake" -DLEVEL=2 -DJOBS=3
          cmake --build build/libraries
      - name: Build
        run: |
          cmake --preset "$PRESET" -DVARPULIS_TESTS=${{ matrix.unit_tests }}
          cmake --build "build/$PRESET" --parallel 2 --target product
      - name: Scenarios
        run: |
          for configuration in tests/configs/*.json; do
            "build/$PRESET/apps/varpulis/varpulis" test --exact tests/scenarios tests/diagnostics examples --config "$configuration"
          done
      - if: matrix.unit_tests == 'ON'
        name: Unit tests
        run: python3 -m tools.suite --build "build/$PRESET" --tier gate --kinds unit --variant portable
