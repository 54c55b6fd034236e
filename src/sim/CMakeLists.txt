varpulis_library(sim DEPS cluster TEST_DEPS ops functions)
target_sources(varpulis_sim PRIVATE ${PROJECT_SOURCE_DIR}/src/journal/testing/memory_disk.cpp)
