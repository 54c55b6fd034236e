# Toolchain file: macOS on Apple silicon.
set(VARPULIS_TARGET macos-arm64)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
include(${CMAKE_CURRENT_LIST_DIR}/zig.cmake)
