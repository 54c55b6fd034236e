# Lets what Debian 12 builds run with glibc 2.34 and the libstdc++ of GCC 11 (docs/adr/0067-linux-baseline.md).
# Older systems need no replacements, and newer ones would need many more.
if(NOT LINUX OR NOT TARGET varpulis OR VARPULIS_SANITIZE OR VARPULIS_TARGET OR NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  return()
endif()
include(CheckCXXSourceCompiles)
check_cxx_source_compiles("#include <cstdlib>
static_assert(__GLIBC_MINOR__ == 36);
int main() {}" VARPULIS_BASELINE)
if(NOT VARPULIS_BASELINE)
  return()
endif()

add_library(varpulis_baseline OBJECT ${PROJECT_SOURCE_DIR}/src/os/baseline/symbols.cpp)
foreach(symbol IN ITEMS arc4random arc4random_buf _dl_find_object dl_iterate_phdr _ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE)
  target_link_options(varpulis_baseline INTERFACE LINKER:--wrap=${symbol})
endforeach()
target_link_libraries(varpulis PRIVATE varpulis_baseline)

# The executable contains its C++ runtime. The plugins and the C library load the system's.
add_library(varpulis_baseline_runtime OBJECT ${PROJECT_SOURCE_DIR}/src/os/baseline/runtime.cpp)
get_directory_property(plugins DIRECTORY clients BUILDSYSTEM_TARGETS)
list(FILTER plugins INCLUDE REGEX "^varpulis_client_")
foreach(plugin IN LISTS plugins)
  target_link_libraries(${plugin} PRIVATE varpulis_baseline_runtime)
endforeach()
if(TARGET varpulis_c)
  target_link_libraries(varpulis_c PRIVATE varpulis_baseline varpulis_baseline_runtime)
endif()
if(TARGET varpulis_c_test)
  target_link_libraries(varpulis_c_test PRIVATE varpulis_baseline_runtime)
endif()
