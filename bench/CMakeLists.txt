# Each <name>_bench.cpp here is a benchmark of the whole engine; those of single folders stand beside their code.
if(TARGET varpulis_builtins)
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_bench.cpp)
  foreach(source IN LISTS sources)
    cmake_path(GET source STEM program)
    varpulis_benchmark(${program} SOURCES ${source} DEPS engine builtins)
    target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR})
  endforeach()
endif()

# What live_connectors.py compares with, where simdjson and librdkafka are installed.
find_package(simdjson QUIET)
if(simdjson_FOUND AND TARGET varpulis_client_kafka)
  add_executable(kafka_loop kafka_loop.cpp)
  target_compile_options(kafka_loop PRIVATE -march=native)
  target_include_directories(kafka_loop SYSTEM PRIVATE ${VARPULIS_KAFKA_INCLUDE})
  target_link_libraries(kafka_loop PRIVATE simdjson::simdjson ${VARPULIS_KAFKA_LIBRARY})
endif()
