varpulis_library(codec DEPS data state LINKS external::zlib external::zstd external::snappy external::lz4 external::brotli TEST_DEPS formats APART csv_verdict.cpp format_guess.cpp gzip_source.cpp)
if(VARPULIS_FUZZERS)
  foreach(fuzzer IN ITEMS csv evt json_lines log)
    target_link_libraries(${fuzzer}_fuzzer PRIVATE varpulis_formats)  # for testing/read_all.h
  endforeach()
endif()
