# Compiler and linker options of the presets windows, macos-* and portable.
if(NOT IS_DIRECTORY ${VARPULIS_PREFIX}/lib)
  string(REGEX REPLACE "-.*" "" command ${VARPULIS_TARGET})
  message(FATAL_ERROR "The third-party libraries are not in ${VARPULIS_PREFIX}. Hint: ./dev ${command} builds them.")
endif()

set(VARPULIS_OPTIMIZE "" CACHE STRING "Optimization level for a quick build, 0 to 2. Default: as in a release")
if(VARPULIS_OPTIMIZE MATCHES "^[012]$")
  set(CMAKE_CXX_FLAGS "-O${VARPULIS_OPTIMIZE} -DNDEBUG")
  set(VARPULIS_SMALL OFF)
elseif(NOT VARPULIS_OPTIMIZE STREQUAL "")
  message(FATAL_ERROR "Invalid VARPULIS_OPTIMIZE '${VARPULIS_OPTIMIZE}'. Hint: use 0, 1 or 2, or unset it.")
endif()

if(WIN32 OR APPLE)
  include_directories(SYSTEM ${VARPULIS_PREFIX}/include ${VARPULIS_CROSS_CACHE}/sources/include)
endif()

if(WIN32)
  enable_language(RC)
  add_compile_definitions(_WIN32_WINNT=0x0A00 WIN32_LEAN_AND_MEAN NOMINMAX NOGDI _FILE_OFFSET_BITS=64 LIBRDKAFKA_STATICLIB)
  # A group has more than 32,767 sections. GCC spills AVX registers as if the stack were aligned to 32 bytes (its bug 54412).
  add_compile_options(-Wa,-mbig-obj -Wa,-muse-unaligned-vector-move)
  # The limits on nesting assume 8 MB of stack. Threads inherit this size.
  add_link_options(-static LINKER:--stack,8388608 LINKER:--no-insert-timestamp)
  add_link_options(LINKER:--file-alignment,4096)  # otherwise Wine copies the executable at each start
  # In C++23, <typeinfo> defines an operator== that the static libstdc++ also has (GCC bug 110572). The two are equivalent.
  add_link_options(LINKER:--allow-multiple-definition)
  string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -lws2_32 -lmswsock -lcrypt32 -lbcrypt -lsecur32")
  if(VARPULIS_OPTIMIZE STREQUAL "0")
    cmake_language(DEFER CALL varpulis_adapt_unoptimized_mingw)
  endif()
  # GNU ld is much slower with that many sections. Debian's GCC ignores -fuse-ld, because it has the linker's path built in.
  find_program(VARPULIS_LLD NAMES ld.lld HINTS /usr/lib/llvm-22/bin REQUIRED)
  cmake_path(GET VARPULIS_LLD PARENT_PATH lld_directory)
  add_link_options(-B${lld_directory} -specs=${CMAKE_CURRENT_LIST_DIR}/llvm/link.specs -fno-use-linker-plugin)
  # So is GNU ar, which takes minutes for one library.
  set(CMAKE_CXX_CREATE_STATIC_LIBRARY "\"${lld_directory}/lld-link\" -lib -out:<TARGET> <OBJECTS>")
else()
  add_compile_options(-fpch-instantiate-templates)
  # Boost 1.74 uses std::result_of and std::unary_function, which libc++ has removed.
  add_compile_definitions(BOOST_ASIO_HAS_STD_INVOKE_RESULT BOOST_NO_CXX98_FUNCTION_BASE)
endif()

# Static as on macOS. Debian's shared libc++ can also be older than its headers.
if(VARPULIS_TARGET STREQUAL "portable")
  add_link_options(-static-libstdc++)
endif()
if(APPLE)
  add_link_options(LINKER:-dead_strip)
endif()
if(VARPULIS_TARGET STREQUAL "macos-x86_64")
  string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " ${VARPULIS_PREFIX}/lib/libcpu_model.a")
endif()

function(varpulis_adapt_unoptimized_mingw)
  # The precompiled header leaves __OPTIMIZE__ defined, so GCC selects SIMD intrinsics that do not compile at -O0.
  foreach(name IN ITEMS codec formats input)
    set_target_properties(varpulis_${name} PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
    target_compile_options(varpulis_${name} PRIVATE "SHELL:-include ${PROJECT_SOURCE_DIR}/cmake/precompiled.h")
  endforeach()
  # Without inlining, the largest groups exceed the GNU assembler's limit of 10 MB of section names. LLVM's is also much faster for them.
  foreach(name IN ITEMS alerts app cluster formats input net node options server tenancy)
    target_compile_options(varpulis_${name} PRIVATE -B${CMAKE_CURRENT_FUNCTION_LIST_DIR}/llvm/ -specs=${CMAKE_CURRENT_FUNCTION_LIST_DIR}/llvm/assemble.specs)
  endforeach()
endfunction()

# varpulis_dll_exports(<target> <name>...): without this list, a DLL exports the symbols of all its static libraries.
function(varpulis_dll_exports target)
  list(JOIN ARGN "\n" names)
  file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/${target}.def CONTENT "EXPORTS\n${names}\n")
  target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${target}.def)
endfunction()

# varpulis_copy_time_zones(<directory>): Windows has no IANA time zone database. Links become files.
function(varpulis_copy_time_zones directory)
  set(source ${VARPULIS_CROSS_CACHE}/sources/zoneinfo)
  file(GLOB_RECURSE zones RELATIVE ${source} ${source}/*)
  list(FILTER zones INCLUDE REGEX "^([A-Z]|tzdata\\.zi$)")
  foreach(zone IN LISTS zones)
    file(REAL_PATH ${source}/${zone} file)
    configure_file(${file} ${directory}/${zone} COPYONLY)
  endforeach()
endfunction()
