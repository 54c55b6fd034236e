# Lets what Debian 12 builds run with glibc 2.34 and the libstdc++ of GCC 11 (docs/adr/0067-linux-baseline.md).
# Older systems need no replacements, and newer ones would need many more.
if(NOT LINUX OR NOT TARGET varpulis OR VARPULIS_SANITIZE OR VARPULIS_TARGET OR NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  return()
endif()
include(CheckCXXSourceCompiles)
check_cxx_source_compiles("#include <cstdlib>
static_assert(__GLIBC_MINOR__ == 36 && _GLIBCXX_RELEASE == 12);
int main() {}" VARPULIS_BASELINE)
if(NOT VARPULIS_BASELINE)
  return()
endif()

add_library(varpulis_baseline OBJECT ${PROJECT_SOURCE_DIR}/src/os/baseline/symbols.cpp)
foreach(symbol IN ITEMS arc4random arc4random_buf _dl_find_object _ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE)
  target_link_options(varpulis_baseline INTERFACE LINKER:--wrap=${symbol})
endforeach()
# The plugins use none of these symbols.
target_link_libraries(varpulis PRIVATE varpulis_baseline)
if(TARGET varpulis_c)
  target_link_libraries(varpulis_c PRIVATE varpulis_baseline)
endif()
