varpulis_library(live DEPS engine client input state journal TEST_DEPS ops functions APART message_members.cpp)
if(TARGET varpulis_live_test)
  target_sources(varpulis_live_test PRIVATE ${PROJECT_SOURCE_DIR}/src/journal/testing/memory_disk.cpp)
endif()
