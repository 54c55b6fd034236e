varpulis_left_out(without)
varpulis_library(telemetry DEPS live net WITHOUT ${without})

if(VARPULIS_TESTS AND VARPULIS_CONNECTIONS)
  # Speaks to a collector that a test in Python plays.
  add_executable(otlp_client ${PROJECT_SOURCE_DIR}/tests/telemetry/otlp_client.cpp)
  target_link_libraries(otlp_client PRIVATE varpulis_telemetry)
  add_dependencies(test_drivers otlp_client)
  add_test(NAME varpulis_telemetry_collector COMMAND python3 collector_test.py $<TARGET_FILE:otlp_client> WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tests/telemetry)
  set_tests_properties(varpulis_telemetry_collector PROPERTIES ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/integration)
endif()
