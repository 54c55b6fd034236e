# The example, with the library compiled as a part of the project.
cmake_minimum_required(VERSION 4.4)
project(fetched LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 20)  # applications of earlier releases use it
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # run.sh builds single objects
include(FetchContent)
FetchContent_Declare(varpulis GIT_REPOSITORY ${REPOSITORY} GIT_TAG main GIT_SHALLOW ON)
FetchContent_MakeAvailable(varpulis)
add_executable(embedding ${EXAMPLE}/main.cpp)
target_link_libraries(embedding PRIVATE varpulis::varpulis)
