# The native files of the wheel. scikit-build-core runs this project; the engine comes from the preset `release`.
cmake_minimum_required(VERSION 3.25)
project(varpulis_python LANGUAGES CXX)
cmake_path(GET PROJECT_SOURCE_DIR PARENT_PATH root)

find_package(Python 3.11 REQUIRED COMPONENTS Interpreter Development.Module ${SKBUILD_SABI_COMPONENT})
find_package(nanobind CONFIG REQUIRED)

set(VARPULIS_BUILD "" CACHE PATH "A finished release build. Default: build the engine in build/release")
set(VARPULIS_CMAKE_ARGS "" CACHE STRING "Additional arguments for configuring the engine")
if(NOT VARPULIS_BUILD)
  set(VARPULIS_BUILD ${root}/build/release)
  set(jobs $ENV{VARPULIS_JOBS})
  if(NOT jobs)
    # A compiler process needs up to 2.5 GB.
    cmake_host_system_information(RESULT memory QUERY TOTAL_PHYSICAL_MEMORY)
    math(EXPR jobs "${memory} / 2500")
    if(jobs GREATER 2)
      set(jobs 2)
    elseif(jobs EQUAL 0)
      set(jobs 1)
    endif()
  endif()
  # The build backend sets CXX to the compiler of Python, which would bypass the compiler cache.
  execute_process(COMMAND ${CMAKE_COMMAND} -E env --unset=CXX ${CMAKE_COMMAND} --preset release ${VARPULIS_CMAKE_ARGS}
                  WORKING_DIRECTORY ${root} RESULT_VARIABLE status)
  if(NOT status EQUAL 0)
    message(FATAL_ERROR "cannot configure the engine. Hint: ./dev setup in a checkout installs the required libraries")
  endif()
  execute_process(COMMAND ${CMAKE_COMMAND} --build ${VARPULIS_BUILD} --parallel ${jobs} --target varpulis varpulis_c
                  COMMAND_ERROR_IS_FATAL ANY)
endif()
set(library ${VARPULIS_BUILD}/apps/c_api/libvarpulis_c.so.1)

nanobind_add_module(_native STABLE_ABI NB_SUPPRESS_WARNINGS native.cpp)
target_compile_features(_native PRIVATE cxx_std_20)
target_include_directories(_native PRIVATE ${root}/include)
target_link_libraries(_native PRIVATE ${library})
set_target_properties(_native PROPERTIES INSTALL_RPATH $ORIGIN)
install(TARGETS _native LIBRARY DESTINATION varpulis)

function(install_stripped file destination)
  cmake_path(GET file FILENAME name)
  set(copy ${PROJECT_BINARY_DIR}/${name})
  install(CODE "execute_process(COMMAND \"${CMAKE_STRIP}\" -o \"${copy}\" \"${file}\" COMMAND_ERROR_IS_FATAL ANY)")
  install(PROGRAMS ${copy} DESTINATION ${destination})
endfunction()
install_stripped(${library} varpulis)
install_stripped(${VARPULIS_BUILD}/apps/varpulis/varpulis ${SKBUILD_SCRIPTS_DIR})

install(FILES ${VARPULIS_BUILD}/generated/copyright DESTINATION ${SKBUILD_METADATA_DIR}/licenses)
file(GLOB notices ${NB_DIR}/../nanobind-*.dist-info/licenses/*)
install(FILES ${notices} DESTINATION ${SKBUILD_METADATA_DIR}/licenses/nanobind)
