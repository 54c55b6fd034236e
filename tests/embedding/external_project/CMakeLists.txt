# The example, with the library as a project of its own that is built and installed before it.
cmake_minimum_required(VERSION 4.4)
project(outer LANGUAGES NONE)
include(ExternalProject)
set(prefix ${PROJECT_BINARY_DIR}/prefix)
ExternalProject_Add(varpulis GIT_REPOSITORY ${REPOSITORY} GIT_TAG main GIT_SHALLOW ON
  CMAKE_ARGS -DVARPULIS_PROGRAM=OFF -DCMAKE_INSTALL_PREFIX=${prefix} STEP_TARGETS configure)
ExternalProject_Add(embedding SOURCE_DIR ${EXAMPLE} BINARY_DIR ${PROJECT_BINARY_DIR}/embedding DEPENDS varpulis
  CMAKE_ARGS -DCMAKE_PREFIX_PATH=${prefix} INSTALL_COMMAND "")
