# libFuzzer programs. Their feedback slows every test of the same build, so only the libraries that they explore provide it.
if(VARPULIS_SANITIZE)  # its runtime has the callbacks
  set(VARPULIS_FUZZ_EDGES -fsanitize-coverage=inline-8bit-counters,pc-table)
  set(VARPULIS_FUZZ_COMPARISONS -fsanitize-coverage=trace-cmp)
endif()
# These have no fuzzer of their own, but do part of the work of those that have.
set(VARPULIS_FUZZED_INDIRECTLY base data input pattern)

# varpulis_fuzzers(<folder> <file>...): one program for each file. tools/suite/fuzzers.py adds the seeds and the length of the run.
function(varpulis_fuzzers name)
  if(name IN_LIST VARPULIS_FUZZED_INDIRECTLY)
    target_compile_options(varpulis_${name} PRIVATE ${VARPULIS_FUZZ_EDGES})
  endif()
  if(NOT ARGN)
    return()
  endif()
  target_compile_options(varpulis_${name} PRIVATE ${VARPULIS_FUZZ_EDGES} ${VARPULIS_FUZZ_COMPARISONS})

  set(library varpulis_${name})
  file(GLOB shared CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/testing/*.cpp)
  if(shared)
    set(library varpulis_${name}_fuzzing)
    add_library(${library} STATIC ${shared})
    target_link_libraries(${library} PUBLIC varpulis_${name})
    target_precompile_headers(${library} REUSE_FROM varpulis_base)
  endif()

  foreach(source IN LISTS ARGN)
    cmake_path(GET source STEM program)
    add_executable(${program} ${source})
    target_compile_options(${program} PRIVATE ${VARPULIS_FUZZ_EDGES} ${VARPULIS_FUZZ_COMPARISONS})
    target_precompile_headers(${program} REUSE_FROM varpulis_base)
    target_link_libraries(${program} PRIVATE ${library})
    target_link_options(${program} PRIVATE -fsanitize=fuzzer)
    add_test(NAME ${program} COMMAND ${program})
    set_tests_properties(${program} PROPERTIES LABELS fuzzer)
  endforeach()
endfunction()
