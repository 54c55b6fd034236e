# Most of the program runs once, or when a person asks: commands, reports, the language server. A release compiles that for size,
# and leaves the way of events as it is. The compiler of VPL is optimized for speed, because it loads thousands of Sigma rules at each start.
option(VARPULIS_SMALL "Compile for size what costs nothing for each event" OFF)
if(NOT VARPULIS_SMALL)
  return()
endif()

set(small_options -Os)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  # The linker may use these libraries' copies of std::string's functions everywhere, and `rep movsb` is slow for short strings.
  list(APPEND small_options -mstringop-strategy=libcall)
endif()

# -Os defines a macro that the C library looks at, so it needs a precompiled header of its own. Most of these libraries use the engine.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/groups/small_headers.cpp CONTENT "")
add_library(varpulis_small_headers OBJECT ${PROJECT_BINARY_DIR}/groups/small_headers.cpp)
target_include_directories(varpulis_small_headers PRIVATE ${PROJECT_SOURCE_DIR}/cmake ${PROJECT_SOURCE_DIR}/src)
target_precompile_headers(varpulis_small_headers PRIVATE <precompiled.h> <catalog/catalog.h> <codec/reader.h> <engine/compile.h> <engine/engine.h>)
target_compile_options(varpulis_small_headers PRIVATE ${small_options})

# Not hosting, or the event paths of server and cluster: with -Os, an event sent over HTTP or a WebSocket costs up to a third more.
foreach(folder IN ITEMS server_control cluster_control app options node api_client detect replay workloads interactive mcp lsp report whynot compare chaos verify scenario coverage mutate letters identity tenancy telemetry sim)
  if(TARGET varpulis_${folder})
    target_compile_options(varpulis_${folder} PRIVATE ${small_options})
    target_precompile_headers(varpulis_${folder} REUSE_FROM varpulis_small_headers)
  endif()
endforeach()
if(TARGET varpulis AND LINUX)
  target_link_options(varpulis PRIVATE LINKER:--gc-sections)
endif()
