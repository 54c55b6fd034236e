# Most of the program runs once, or when a person asks: commands, the compiler of VPL, the language server. A release compiles that for size,
# and leaves the way of events as it is.
option(VARPULIS_SMALL "Compile for size what costs nothing for each event" OFF)
if(NOT VARPULIS_SMALL)
  return()
endif()

# -Os defines a macro that the C library looks at, so it needs a precompiled header of its own.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/groups/small_headers.cpp CONTENT "")
add_library(varpulis_small_headers OBJECT ${PROJECT_BINARY_DIR}/groups/small_headers.cpp)
target_include_directories(varpulis_small_headers PRIVATE ${PROJECT_SOURCE_DIR}/cmake)
target_precompile_headers(varpulis_small_headers PRIVATE <precompiled.h>)
target_compile_options(varpulis_small_headers PRIVATE -Os)

foreach(folder IN ITEMS app options node api_client detect replay workloads interactive mcp vpl sema lsp report whynot compare chaos scenario coverage mutate letters identity tenancy telemetry)
  if(TARGET varpulis_${folder})
    target_compile_options(varpulis_${folder} PRIVATE -Os)
    target_precompile_headers(varpulis_${folder} REUSE_FROM varpulis_small_headers)
  endif()
endforeach()
if(TARGET varpulis AND LINUX)
  target_link_options(varpulis PRIVATE LINKER:--gc-sections)
endif()
