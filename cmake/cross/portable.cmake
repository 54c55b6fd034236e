# Toolchain file: Linux with Clang and libc++, to test the code that macOS runs.
set(VARPULIS_TARGET portable)
include(${CMAKE_CURRENT_LIST_DIR}/prefix.cmake)
set(CMAKE_C_COMPILER clang-22)
set(CMAKE_CXX_COMPILER clang++-22 -stdlib=libc++)
