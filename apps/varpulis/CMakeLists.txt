# The program: main.cpp, and everything else as a library so that tests can call it.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
set(tests ${sources})
list(FILTER tests INCLUDE REGEX "_test\\.cpp$")
list(FILTER sources EXCLUDE REGEX "(_test|/main)\\.cpp$")
varpulis_left_out(without)
list(REMOVE_ITEM sources ${without})

varpulis_group(groups app FILES ${sources})
add_library(varpulis_app STATIC ${groups})
target_include_directories(varpulis_app PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/src)
target_compile_definitions(varpulis_app PRIVATE VARPULIS_VERSION="${PROJECT_VERSION}")
target_precompile_headers(varpulis_app REUSE_FROM varpulis_base)
if(VARPULIS_CONNECTIONS)
  target_link_libraries(varpulis_app PUBLIC varpulis_server)
endif()
target_link_libraries(varpulis_app PUBLIC varpulis_live varpulis_letters varpulis_scenario varpulis_report varpulis_whynot varpulis_lsp varpulis_telemetry varpulis_builtins PRIVATE external::yaml)

add_executable(varpulis main.cpp)
target_precompile_headers(varpulis REUSE_FROM varpulis_base)
target_link_libraries(varpulis PRIVATE varpulis_app)

if(VARPULIS_TESTS AND tests)
  varpulis_test(varpulis_app_test SOURCES ${tests} DEPS app)
  # Lets life_test.py drive an embedded program; it lies beside the loadable parts.
  add_executable(embedded_driver ${PROJECT_SOURCE_DIR}/tests/embedding/driver.cpp)
  target_link_libraries(embedded_driver PRIVATE varpulis::varpulis)
  # Tests of the program as users run it: each file is one test, varpulis_<name>.
  file(GLOB integration_tests CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/integration/*_test.py)
  foreach(test IN LISTS integration_tests)
    string(REGEX REPLACE ".*/(.*)_test\\.py$" "varpulis_\\1" name ${test})
    add_test(NAME ${name} COMMAND python3 ${test} $<TARGET_FILE:varpulis> WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  endforeach()
endif()
