varpulis_library(sim DEPS alerts cluster TEST_DEPS ops functions)
target_sources(varpulis_sim PRIVATE ${PROJECT_SOURCE_DIR}/src/journal/testing/memory_disk.cpp)
add_executable(varpulis_fleet ${PROJECT_SOURCE_DIR}/apps/fleet/main.cpp)
target_link_libraries(varpulis_fleet PRIVATE varpulis_sim)
