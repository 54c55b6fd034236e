varpulis_library(mqtt DEPS base net)

if(VARPULIS_TESTS)
  # A client that tests in Python drive through its standard input, against a real broker.
  add_executable(mqtt_client ${PROJECT_SOURCE_DIR}/tests/mqtt/mqtt_client.cpp)
  target_link_libraries(mqtt_client PRIVATE varpulis_mqtt)
  add_dependencies(test_drivers mqtt_client)
  file(GLOB files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/mqtt/*_test.py)
  foreach(file IN LISTS files)
    cmake_path(GET file STEM name)
    add_test(NAME varpulis_mqtt_${name} COMMAND python3 ${file} $<TARGET_FILE:mqtt_client> WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tests/mqtt)
    set_tests_properties(varpulis_mqtt_${name} PROPERTIES ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/integration)
  endforeach()
endif()
