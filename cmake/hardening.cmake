# Debian's exploit mitigations, for every Linux binary that ships. The Python extension includes this file too.
# Sanitizers replace them: _FORTIFY_SOURCE would hide calls from their interceptors.
option(VARPULIS_HARDENING "Build with stack protection, _FORTIFY_SOURCE, PIE and full RELRO (Linux)" ON)
if(NOT VARPULIS_HARDENING OR NOT LINUX OR VARPULIS_SANITIZE OR VARPULIS_PORTABLE)
  return()
endif()

add_compile_options(-fstack-protector-strong -fstack-clash-protection)
# It needs the optimizer. A level that the packager has chosen is kept.
if((CMAKE_CXX_FLAGS MATCHES "-O[123s]" OR CMAKE_BUILD_TYPE MATCHES "Rel") AND NOT CMAKE_CXX_FLAGS MATCHES "_FORTIFY_SOURCE")
  add_compile_options(-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
endif()
add_link_options(LINKER:-z,relro LINKER:-z,now LINKER:-z,noexecstack)
string(APPEND CMAKE_EXE_LINKER_FLAGS " -pie")
