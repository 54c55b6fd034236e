varpulis_library(sigma DEPS vpl codec regex LINKS external::libyaml)

file(GLOB mappings CONFIGURE_DEPENDS mappings/*.yml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${mappings})
set(entries "")
foreach(path IN LISTS mappings)
  cmake_path(GET path FILENAME name)
  file(READ ${path} text)
  string(APPEND entries "{\"${name}\", R\"__(${text})__\"},\n")
endforeach()
file(CONFIGURE OUTPUT mapping_files.cpp @ONLY CONTENT [[
#include "sigma/mappings.h"
std::vector<varpulis::sigma::SourceFile> varpulis::sigma::mapping_files() { return {@entries@}; }
]])
target_sources(varpulis_sigma PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mapping_files.cpp)
