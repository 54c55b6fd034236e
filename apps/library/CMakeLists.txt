# libvarpulis: the public interface (include/varpulis) and everything under it in one archive, for programs that embed the engine.
add_library(varpulis_builtins STATIC builtin_catalog.cpp credential_reference.cpp run_clock.cpp)
target_include_directories(varpulis_builtins PUBLIC ${PROJECT_SOURCE_DIR}/apps)
target_link_libraries(varpulis_builtins PUBLIC varpulis_functions varpulis_formats varpulis_ops varpulis_connect varpulis_live)
target_precompile_headers(varpulis_builtins REUSE_FROM varpulis_base)
if(VARPULIS_TESTS)
  varpulis_test(varpulis_builtins_test SOURCES catalog_test.cpp event_time_test.cpp partition_tasks_test.cpp partitioning_test.cpp reload_test.cpp shards_test.cpp DEPS builtins engine sema APART event_time_test.cpp)
endif()

set(parts base os ${connections} journal data codec vpl state sums table regex pattern rowpattern sql trend forecast catalog expr functions formats input sema ops connect plan runtime engine live)
set(objects $<TARGET_OBJECTS:varpulis_builtins>)
foreach(part ${parts} client)
  list(APPEND objects $<TARGET_OBJECTS:varpulis_${part}>)
endforeach()
add_library(varpulis_embedded STATIC varpulis.cpp live_engine.cpp ${objects})
set_target_properties(varpulis_embedded PROPERTIES OUTPUT_NAME varpulis EXPORT_NAME varpulis)
target_include_directories(varpulis_embedded
  PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:include>
  PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/apps)
target_compile_definitions(varpulis_embedded PRIVATE VARPULIS_VERSION="${PROJECT_VERSION}")
target_precompile_headers(varpulis_embedded REUSE_FROM varpulis_base)
add_library(varpulis::varpulis ALIAS varpulis_embedded)
# What the archive does not contain; varpulisConfig.cmake finds it where the archive is installed.
target_link_libraries(varpulis_embedded PUBLIC
  $<INSTALL_INTERFACE:varpulis_libraries>
  $<BUILD_INTERFACE:external::re2> $<BUILD_INTERFACE:external::zlib> $<BUILD_INTERFACE:external::zstd> $<BUILD_INTERFACE:external::expat>
  $<BUILD_INTERFACE:external::snappy> $<BUILD_INTERFACE:external::lz4> $<BUILD_INTERFACE:external::brotli> $<BUILD_INTERFACE:external::minizip>
  $<$<BOOL:${VARPULIS_CONNECTIONS}>:$<BUILD_INTERFACE:external::openssl>>)
if(VARPULIS_TESTS)
  varpulis_test(varpulis_embedded_test SOURCES handlers_test.cpp DEPS embedded)
endif()
if(NOT PROJECT_IS_TOP_LEVEL)  # what another project takes in is not installed with it
  return()
endif()

include(CMakePackageConfigHelpers)
install(TARGETS varpulis_embedded EXPORT varpulisTargets ARCHIVE DESTINATION lib COMPONENT development)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/include/varpulis DESTINATION include COMPONENT development)
install(EXPORT varpulisTargets NAMESPACE varpulis:: DESTINATION lib/cmake/varpulis COMPONENT development)
write_basic_package_version_file(varpulisConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_SOURCE_DIR}/cmake/varpulisConfig.cmake ${CMAKE_CURRENT_BINARY_DIR}/varpulisConfigVersion.cmake
        DESTINATION lib/cmake/varpulis COMPONENT development)

if(VARPULIS_TESTS AND (VARPULIS_SANITIZE OR VARPULIS_TARGET))
  # run.sh builds the example as a separate project, which has no sanitizer.
  add_executable(embedding_example ${PROJECT_SOURCE_DIR}/examples/embedding/main.cpp)
  target_link_libraries(embedding_example PRIVATE varpulis::varpulis)
  add_test(NAME embedding COMMAND bash -o pipefail -c "\"$0\" | diff \"$1\" -"
           $<TARGET_FILE:embedding_example> ${PROJECT_SOURCE_DIR}/tests/embedding/example_output.jsonl)
elseif(VARPULIS_TESTS)
  add_test(NAME embedding COMMAND ${PROJECT_SOURCE_DIR}/tests/embedding/run.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
endif()
