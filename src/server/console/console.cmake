# built_in_console(): the files of the console inside the program. They are one object, so that new ones cost no more than a link.
option(VARPULIS_CONSOLE "Put the console into the program, where ./dev console has built it" OFF)
set(VARPULIS_CONSOLE_FOLDER ${PROJECT_SOURCE_DIR}/build/console CACHE PATH "Where ./dev console has built it")

set(VARPULIS_NO_CONSOLE ${CMAKE_CURRENT_BINARY_DIR}/built_in_console.cpp CACHE INTERNAL "The definition for a program without the console")
file(CONFIGURE OUTPUT ${VARPULIS_NO_CONSOLE} CONTENT "// Made by src/server/console/console.cmake.
#include \"server/console/console_files.h\"

std::string_view varpulis::server::built_in_console() { return {}; }
")

# console_source(<variable>): the file that defines it.
function(console_source variable)
  set(made ${VARPULIS_NO_CONSOLE})
  set(files "")
  if(VARPULIS_CONSOLE)
    file(GLOB_RECURSE files CONFIGURE_DEPENDS ${VARPULIS_CONSOLE_FOLDER}/*)
  endif()
  if("${VARPULIS_CONSOLE_FOLDER}/index.html" IN_LIST files)
    set(made ${CMAKE_CURRENT_BINARY_DIR}/packed_console.cpp)
    set(packer ${PROJECT_SOURCE_DIR}/tools/pack_console.py)
    add_custom_command(OUTPUT ${made} DEPENDS ${files} ${packer}
                       COMMAND python3 ${packer} ${VARPULIS_CONSOLE_FOLDER} ${made} COMMENT "Packing the console" VERBATIM)
    set_source_files_properties(${made} PROPERTIES COMPILE_OPTIONS -fno-lto SKIP_PRECOMPILE_HEADERS ON)
  endif()
  set(${variable} ${made} PARENT_SCOPE)
endfunction()
