# The linker notes in maps/ what it has put into the program and into each loadable part. `./dev sbom` compares the bill of materials with that.
option(VARPULIS_LINK_MAPS "Keep the linker's maps" OFF)
if(NOT VARPULIS_LINK_MAPS OR NOT TARGET varpulis)
  return()
endif()

file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/maps)
target_link_options(varpulis PRIVATE LINKER:-Map=maps/varpulis.map)
get_directory_property(parts DIRECTORY clients BUILDSYSTEM_TARGETS)
list(FILTER parts INCLUDE REGEX "^varpulis_client_")
foreach(part IN LISTS parts)
  get_target_property(name ${part} OUTPUT_NAME)
  target_link_options(${part} PRIVATE LINKER:-Map=maps/${name}.so.map)
endforeach()
