# Language level, warnings, sanitizers, linker and cache: everything that concerns all targets alike.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# There are no modules, and scanning for them would preprocess every file twice.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# One set of objects serves the executable, libvarpulis.a, the tests and shared libraries that embed the engine.
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
# CMake would compile executables with -fPIE, for which the libraries' precompiled header is not valid.
set(CMAKE_CXX_COMPILE_OPTIONS_PIE ${CMAKE_CXX_COMPILE_OPTIONS_PIC})

option(VARPULIS_TESTS "Build the tests" OFF)
option(VARPULIS_BENCHMARKS "Build the benchmarks" OFF)
option(VARPULIS_FUZZERS "Build the libFuzzer targets (clang only; to run them, also set VARPULIS_SANITIZE)" OFF)
option(VARPULIS_HEADERS "Compile every header alone: precompiled headers hide a missing include" OFF)
set(VARPULIS_SANITIZE "" CACHE STRING "Sanitizers, as for -fsanitize=")

# Cross compilers are Debian's, so the code keeps to the part of C++23 that GCC 12 has (docs/adr/0073-toolchain.md).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16 AND NOT CMAKE_CROSSCOMPILING)
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} is GCC ${CMAKE_CXX_COMPILER_VERSION}, but the build requires GCC 16. "
                      "Hint: remove ${CMAKE_BINARY_DIR}, then use ./dev build or set CXX to a newer compiler")
endif()

if(VARPULIS_TARGET)
  include(${CMAKE_CURRENT_LIST_DIR}/cross/options.cmake)
endif()

# Paths below the source folder are relative to the cache, so that all clones and worktrees share their objects.
find_program(VARPULIS_CCACHE ccache)
if(VARPULIS_CCACHE)
  # Huge pages and a larger cache in malloc save the compiler about a tenth of its time.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864:glibc.malloc.tcache_count=4096
      CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1 CCACHE_IGNOREOPTIONS=-Werror
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${VARPULIS_CCACHE})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # behind a wrapper script, ccache would not share its precompiled headers between clones
    list(INSERT CMAKE_CXX_COMPILER_LAUNCHER -1 CCACHE_COMPILERTYPE=gcc)
  endif()
  if(VARPULIS_TARGET MATCHES "^macos")  # each release writes the compiler's wrapper script again
    list(INSERT CMAKE_CXX_COMPILER_LAUNCHER -1 CCACHE_COMPILERCHECK=content)
  endif()
endif()
# Object files do not depend on where the clone lies.
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}=.)

# A libstdc++ that was configured for an old glibc, as conda-forge's is, would time its waits by the wall clock, which can jump.
if(LINUX)
  add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
endif()

# Results are the same on every processor: ARM would fuse a * b + c, which rounds once instead of twice, and its char has no sign.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-ffp-contract=off -fsigned-char)
endif()

# A cross compiler has a linker of its own, which also avoids the errata of the Cortex-A53.
find_program(VARPULIS_MOLD mold)
if(VARPULIS_MOLD AND NOT CMAKE_CROSSCOMPILING)
  add_link_options(-fuse-ld=mold)
endif()

add_compile_options(-Wall -Wextra -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor -Woverloaded-virtual
                    -Wno-missing-field-initializers -fno-semantic-interposition)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # Deprecated: clang blames us for what std::stable_sort of libstdc++ 12 does inside.
  add_compile_options(-Wno-missing-designated-field-initializers -Wno-deprecated-declarations)
  # What a mutex guards (src/base/mutex.h). An error in every build: g++ does not check it, and the presets for sanitizers have no -Werror.
  add_compile_options(-Wthread-safety -Werror=thread-safety)
  # Otherwise the compiler cache misses the precompiled header of every clone.
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  # Debian's clang would take the distribution's libstdc++, and not the one with which the product is built.
  if(PROJECT_IS_TOP_LEVEL AND LINUX AND NOT VARPULIS_TARGET)
    execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    cmake_path(GET libgcc PARENT_PATH gcc_directory)
    file(REAL_PATH ${gcc_directory} gcc_directory)
    add_compile_options(--gcc-install-dir=${gcc_directory})
    add_link_options(--gcc-install-dir=${gcc_directory} LINKER:-rpath,${gcc_directory})
  endif()
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  if(CMAKE_CXX_FLAGS MATCHES "-O[23]" OR CMAKE_BUILD_TYPE MATCHES "^Rel")
    # At -O3 g++ 12 sees overflows in operations on std::string where there are none (its bug 105651 and relatives).
    add_compile_options(-Wno-restrict -Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds)
    # These depend on what the optimizer inlines, and so on the compiler's version and on the group of a file.
    add_compile_options(-Wno-error=maybe-uninitialized -Wno-error=free-nonheap-object)
  endif()
  # Collecting its garbage less often saves the compiler a tenth of its time.
  add_compile_options(--param=ggc-min-heapsize=786432)
endif()
# For development alone: a user's first build must not fail on a warning of a newer compiler.
option(VARPULIS_WERROR "Treat warnings as errors" OFF)
if(VARPULIS_WERROR)
  add_compile_options(-Werror)
endif()
if(VARPULIS_SANITIZE)
  add_compile_options(-fsanitize=${VARPULIS_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${VARPULIS_SANITIZE})
  add_compile_definitions(VARPULIS_SANITIZED)
  # Parsers read views into larger buffers, where the sanitizer alone does not see an index beyond the end.
  if(VARPULIS_SANITIZE MATCHES address)
    add_compile_definitions(_GLIBCXX_ASSERTIONS)
  endif()
elseif(NOT VARPULIS_TARGET)
  add_link_options(-static-libgcc -static-libstdc++)
endif()
include(${CMAKE_CURRENT_LIST_DIR}/hardening.cmake)

option(VARPULIS_COVERAGE "Count the executed lines (clang only)" OFF)
if(VARPULIS_COVERAGE)
  # Relocatable counters can live in the profile's file, where they survive SIGKILL.
  add_compile_options(-fprofile-instr-generate -fcoverage-mapping "SHELL:-mllvm -runtime-counter-relocation")
  add_link_options(-fprofile-instr-generate)
endif()

set_property(GLOBAL APPEND PROPERTY JOB_POOLS varpulis_link=1)
set(CMAKE_JOB_POOL_LINK varpulis_link)
