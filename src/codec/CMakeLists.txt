varpulis_library(codec DEPS data state TEST_DEPS formats)
if(VARPULIS_FUZZERS)
  target_link_libraries(json_fuzzer PRIVATE varpulis_formats)  # for testing/check_index.h
endif()
