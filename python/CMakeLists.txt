# The native files of the wheel. scikit-build-core runs this project; the engine comes from the preset `release`.
cmake_minimum_required(VERSION 4.4)
project(varpulis_python LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
cmake_path(GET PROJECT_SOURCE_DIR PARENT_PATH root)

find_package(Python 3.15 REQUIRED COMPONENTS Interpreter Development.Module ${SKBUILD_SABI_COMPONENT})
find_package(nanobind CONFIG REQUIRED)

set(VARPULIS_BUILD "" CACHE PATH "A finished release build. Default: build the engine in build/release")
set(VARPULIS_CMAKE_ARGS "" CACHE STRING "Additional arguments for configuring the engine")
if(NOT VARPULIS_BUILD)
  set(VARPULIS_BUILD ${root}/build/release)
  set(jobs $ENV{VARPULIS_JOBS})
  if(NOT jobs)
    execute_process(COMMAND bash ${root}/tools/dev/shared/jobs.sh OUTPUT_VARIABLE jobs OUTPUT_STRIP_TRAILING_WHITESPACE
                    COMMAND_ERROR_IS_FATAL ANY)
  endif()
  # The build backend sets CXX, and compiler detection leaves empty locale variables. Both would defeat ccache.
  set(cmake ${CMAKE_COMMAND} -E env --unset=CXX)
  foreach(variable IN ITEMS LANG LC_ALL LC_MESSAGES)
    if("$ENV{${variable}}" STREQUAL "")
      list(APPEND cmake --unset=${variable})
    endif()
  endforeach()
  list(APPEND cmake ${CMAKE_COMMAND})
  execute_process(COMMAND ${cmake} --preset release ${VARPULIS_CMAKE_ARGS}
                  WORKING_DIRECTORY ${root} RESULT_VARIABLE status)
  if(NOT status EQUAL 0)
    message(FATAL_ERROR "cannot configure the engine. Hint: ./dev setup in a checkout installs the required libraries")
  endif()
  execute_process(COMMAND ${cmake} --build ${VARPULIS_BUILD} --parallel ${jobs} --target product
                  COMMAND_ERROR_IS_FATAL ANY)
endif()
set(library ${VARPULIS_BUILD}/apps/c_api/libvarpulis_c.so.1)

include(${root}/cmake/hardening.cmake)
nanobind_add_module(_native STABLE_ABI PROTECT_STACK NB_SUPPRESS_WARNINGS native.cpp ${root}/src/os/baseline/runtime.cpp)
target_compile_features(_native PRIVATE cxx_std_23)
target_include_directories(_native PRIVATE ${root}/include)
target_link_libraries(_native PRIVATE ${library})
set_target_properties(_native PROPERTIES INSTALL_RPATH $ORIGIN)
install(TARGETS _native LIBRARY DESTINATION varpulis)

include(linux.cmake)
install_linux_build(${VARPULIS_BUILD})
file(GLOB notices ${NB_DIR}/../nanobind-*.dist-info/licenses/*)
install(FILES ${notices} DESTINATION ${SKBUILD_METADATA_DIR}/licenses/nanobind)
