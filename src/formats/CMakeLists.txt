varpulis_library(formats DEPS catalog client codec TEST_DEPS input
  LINKS external::zlib external::zstd external::snappy external::lz4 external::brotli external::expat external::minizip
  TOGETHER "json|evt" csv shared/table "parquet|arrow" delta shared/schema avro "protobuf|sparkplug" xlsx windows shared APART csv_amount.cpp csv_verdict.cpp)
# Help lists the formats in this order.
varpulis_extensions(formats format NAMES raw syslog logfmt cef clf cri msgpack w3c influx xml parquet arrow xlsx avro protobuf sparkplug windows evtx auditd)
if(VARPULIS_FUZZERS)
  get_directory_property(fuzzers BUILDSYSTEM_TARGETS)
  list(FILTER fuzzers INCLUDE REGEX "_fuzzer$")
  foreach(fuzzer IN LISTS fuzzers)
    target_link_libraries(${fuzzer} PRIVATE varpulis_input)  # for testing/read_all.h
  endforeach()
endif()
