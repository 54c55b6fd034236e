# Shared by the toolchain files for macOS: Zig provides Clang, libc++, the system's headers and the linker.
include(${CMAKE_CURRENT_LIST_DIR}/prefix.cmake)
set(CMAKE_SYSTEM_NAME Darwin)
set(CMAKE_SYSTEM_VERSION 22)
set(VARPULIS_MACOS_VERSION 13.0)

# Outside the checkout, so that ccache sees one compiler in all clones.
set(zig_tools ${VARPULIS_CROSS_CACHE}/bin/${VARPULIS_TARGET})
foreach(tool IN ITEMS clang clang++ ar ranlib)
  configure_file(${CMAKE_CURRENT_LIST_DIR}/zig.sh.in ${zig_tools}/${tool} @ONLY FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
endforeach()
set(CMAKE_C_COMPILER ${zig_tools}/clang)
set(CMAKE_CXX_COMPILER ${zig_tools}/clang++)
set(CMAKE_AR ${zig_tools}/ar CACHE FILEPATH "")
set(CMAKE_RANLIB ${zig_tools}/ranlib CACHE FILEPATH "")

# A linked file is never edited, because that would invalidate its signature.
set(CMAKE_STRIP "" CACHE FILEPATH "")
set(CMAKE_INSTALL_NAME_TOOL /usr/bin/false CACHE FILEPATH "")
set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)

# The first link compiles libc++, which configuring should not wait for.
set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
set(CMAKE_CXX_COMPILER_ID_FLAGS_ALWAYS -c)
set(CMAKE_C_COMPILER_ID_FLAGS_ALWAYS -c)
