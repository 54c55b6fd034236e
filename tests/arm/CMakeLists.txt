# What `./dev arm` runs under qemu besides the program. Nothing here is built unless it is asked for.
set(src ${PROJECT_SOURCE_DIR}/src)

# vector_work(<program> <codec>): work whose instructions are counted.
function(vector_work program codec)
  add_executable(${program} vector_work.cpp ${src}/pattern/chain/run_lists.cpp)
  target_link_libraries(${program} PRIVATE varpulis_journal varpulis_sums ${codec})
endfunction()
vector_work(vector_work varpulis_input)
target_precompile_headers(vector_work REUSE_FROM varpulis_base)
if(NOT CMAKE_CROSSCOMPILING)
  return()
endif()

# The same as it would be on a processor for which there is no vector code.
add_library(plain_codec STATIC)
foreach(library IN ITEMS codec formats input)
  get_target_property(sources varpulis_${library} SOURCES)
  target_sources(plain_codec PRIVATE ${sources})
endforeach()
target_link_libraries(plain_codec PUBLIC varpulis_client varpulis_state external::zlib external::zstd external::snappy external::lz4 external::brotli
                      external::expat external::minizip)
target_compile_options(plain_codec PUBLIC -U__ARM_NEON)
target_compile_definitions(plain_codec PUBLIC VARPULIS_PLAIN)
target_include_directories(plain_codec PRIVATE ${PROJECT_SOURCE_DIR}/cmake)
target_precompile_headers(plain_codec PRIVATE <precompiled.h>)
vector_work(plain_work plain_codec)
target_precompile_headers(plain_work REUSE_FROM plain_codec)

# The unit tests of what has code of its own for ARM. That of the libraries is compiled as it is released.
add_compile_options(-Og -g0)
set(tests codec/byte_block codec/json_scanner codec/utf8 journal/crc32c pattern/chain/run_lists sums/exact_sum)
foreach(name IN ITEMS csv/csv_index csv/csv_plain_record evt/evt_known_record json/json_index json/json_known_record json/json_run json/json_time
                      json/json_writer shared/text/line_marks)
  list(APPEND tests formats/${name})
endforeach()
list(TRANSFORM tests REPLACE "(.+)" "${src}/\\1_test.cpp")
file(GLOB shared CONFIGURE_DEPENDS ${src}/codec/testing/*.cpp)
varpulis_test(vector_test SOURCES ${tests} ${shared} DEPS input journal pattern sums)
