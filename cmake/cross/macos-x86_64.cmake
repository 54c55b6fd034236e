# Toolchain file: macOS on Intel processors.
set(VARPULIS_TARGET macos-x86_64)
set(CMAKE_SYSTEM_PROCESSOR x86_64)
include(${CMAKE_CURRENT_LIST_DIR}/zig.cmake)
