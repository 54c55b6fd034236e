# What the executables need under a sanitizer.
add_library(c11_threads OBJECT EXCLUDE_FROM_ALL c11_threads.cpp)
set_target_properties(c11_threads PROPERTIES CXX_VISIBILITY_PRESET default)

foreach(program IN ITEMS varpulis varpulis_without_console embedded_driver)
  if(VARPULIS_COVERAGE)
    # A server starts its sandboxed child processes without LLVM_PROFILE_FILE.
    target_compile_options(${program} PRIVATE -fprofile-instr-generate=${PROJECT_BINARY_DIR}/profiles/%m%c.profraw)
  endif()
  if(VARPULIS_SANITIZE MATCHES thread)
    target_link_libraries(${program} PRIVATE c11_threads)
    target_link_options(${program} PRIVATE LINKER:--export-dynamic)
  endif()
endforeach()
