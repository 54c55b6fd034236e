varpulis_library(tenancy DEPS base data state journal LINKS external::sqlite external::openssl APART directory_life_test.cpp)
if(TARGET varpulis_tenancy_test)
  target_sources(varpulis_tenancy_test PRIVATE ${PROJECT_SOURCE_DIR}/src/journal/testing/memory_disk.cpp)
endif()
