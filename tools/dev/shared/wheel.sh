# Builds the Python package from build/release. Sourced by commands.
. tools/dev/shared/test_tools.sh

release_build=${VARPULIS_RELEASE_BUILD:-$PWD/build/release}

wheel_tools() { from_pypi build/wheel/tools scikit-build-core==1.2.1 nanobind==3.1.0 build==1.6.1 auditwheel==6.8.2 'patchelf>=0.17,<0.20'; }

frame_libraries() { from_pypi build/wheel/frames pandas==3.1.2 polars==2.2.0 pyarrow==27.0.0 duckdb==2.0.1; }

# with_wheel_tools <command>...: shows its output only if it fails.
with_wheel_tools() {
  PYTHONPATH=$PWD/build/wheel/tools PATH=$PWD/build/wheel/tools/bin:$PATH CMAKE_BUILD_PARALLEL_LEVEL=$jobs "$@" >build/wheel/log 2>&1 ||
    { cat build/wheel/log >&2; fail "$* failed"; }
}

# Compiles only the extension module. The wheel in build/wheel/plain needs the libraries of this host.
plain_wheel() {
  wheel_tools
  rm -rf build/wheel/plain
  with_wheel_tools "$python" -m build --wheel --no-isolation --skip-dependency-check --outdir build/wheel/plain \
    -Cbuild-dir='build/wheel/{cache_tag}' -Ccmake.define.VARPULIS_BUILD="$release_build"
}

# manylinux_wheel <wheel> <directory> [option...]
manylinux_wheel() {
  ! is_debian_12 || set -- "$@" --baseline
  with_wheel_tools "$python" tools/release/manylinux.py "$@"
}

# The oldest supported runtime, and the versions of the client libraries that come with it.
baseline_system() {
  from_conda build/baseline sysroot_linux-64=2.34 libstdcxx-ng=11.2 libgcc-ng=11.2 expat=2.4 libzlib=1.2.11
  from_conda build/baseline-clients librdkafka=1.8 'libcurl<7.85'
}

# Installs the package and the frame libraries for the tests and benchmarks.
python_package() {
  require wheel
  frame_libraries
  plain_wheel
  rm -rf build/wheel/site
  from_pypi build/wheel/site build/wheel/plain/*.whl
}
