varpulis_library(identity DEPS base net)

if(VARPULIS_TESTS)
  # A client that signs in, which tests in Python drive through standard input, with a real provider.
  add_executable(sign_in_client ${PROJECT_SOURCE_DIR}/tests/identity/sign_in_client.cpp)
  target_link_libraries(sign_in_client PRIVATE varpulis_identity)
  add_dependencies(test_drivers sign_in_client)
  add_test(NAME varpulis_identity_oidc COMMAND python3 oidc_test.py $<TARGET_FILE:sign_in_client> WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tests/identity)
  set_tests_properties(varpulis_identity_oidc PROPERTIES ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/integration)
endif()
