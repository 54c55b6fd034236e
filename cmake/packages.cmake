# Third-party libraries, as static archives: the released program is one file that needs nothing but the C library.
# Use: varpulis_library(codec DEPS data LINKS external::zlib). Header-only ones (nlohmann-json, toml++, xxHash) need no target. fmt
# has no archive in the distribution; src/base/format.cpp compiles it.
find_package(PkgConfig QUIET)

# varpulis_external(<name> ARCHIVE <lib*.a> PACKAGE <pkg-config name> HINT <distribution package>)
# A target external::<name>, if the archive is installed; CMake names the target when a folder links one that is not.
function(varpulis_external name)
  cmake_parse_arguments(ARG "" "ARCHIVE;PACKAGE;HINT" "" ${ARGN})
  find_library(VARPULIS_ARCHIVE_${name} ${ARG_ARCHIVE})
  mark_as_advanced(VARPULIS_ARCHIVE_${name})
  if(NOT VARPULIS_ARCHIVE_${name})
    message(STATUS "external::${name} is not available: install ${ARG_HINT}, or run ./dev setup")
    return()
  endif()
  add_library(external_${name} INTERFACE)
  add_library(external::${name} ALIAS external_${name})
  target_link_libraries(external_${name} INTERFACE ${VARPULIS_ARCHIVE_${name}})
  if(PkgConfig_FOUND AND ARG_PACKAGE)
    # What the archive itself needs (on Debian 13, RE2 needs Abseil and LZ4 needs xxHash): named by pkg-config, without the library itself.
    execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --static --libs ${ARG_PACKAGE}
                    OUTPUT_VARIABLE flags OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
    separate_arguments(flags)
    foreach(flag IN LISTS flags)
      if(flag MATCHES "^-l(absl_.*|xxhash)$")
        find_library(VARPULIS_ARCHIVE_${CMAKE_MATCH_1} lib${CMAKE_MATCH_1}.a)
        mark_as_advanced(VARPULIS_ARCHIVE_${CMAKE_MATCH_1})
        target_link_libraries(external_${name} INTERFACE ${VARPULIS_ARCHIVE_${CMAKE_MATCH_1}})
      endif()
    endforeach()
  endif()
  if(name STREQUAL "re2")
    find_package(Threads REQUIRED)
    target_link_libraries(external_${name} INTERFACE Threads::Threads)
  endif()
endfunction()

varpulis_external(re2 ARCHIVE libre2.a PACKAGE re2 HINT libre2-dev)
varpulis_external(zlib ARCHIVE libz.a HINT zlib1g-dev)
varpulis_external(zstd ARCHIVE libzstd.a HINT libzstd-dev)
varpulis_external(snappy ARCHIVE libsnappy.a HINT libsnappy-dev)
varpulis_external(lz4 ARCHIVE liblz4.a PACKAGE liblz4 HINT liblz4-dev)
varpulis_external(brotli ARCHIVE libbrotlidec.a HINT libbrotli-dev)
varpulis_external(brotli_common ARCHIVE libbrotlicommon.a HINT libbrotli-dev)
if(TARGET external_brotli)
  target_link_libraries(external_brotli INTERFACE ${VARPULIS_ARCHIVE_brotli_common})
endif()
varpulis_external(minizip ARCHIVE libminizip.a HINT libminizip-dev)
if(TARGET external_minizip)
  target_link_libraries(external_minizip INTERFACE ${VARPULIS_ARCHIVE_zlib})
endif()
varpulis_external(expat ARCHIVE libexpat.a HINT libexpat1-dev)
varpulis_external(yaml ARCHIVE libyaml-cpp.a HINT libyaml-cpp-dev)
varpulis_external(libyaml ARCHIVE libyaml.a HINT libyaml-dev)

# What a server knows of its tenants.
varpulis_external(sqlite ARCHIVE libsqlite3.a HINT libsqlite3-dev)

# TLS. Newer archives compress with these two.
varpulis_external(openssl ARCHIVE libssl.a HINT libssl-dev)
varpulis_external(crypto ARCHIVE libcrypto.a HINT libssl-dev)
if(TARGET external_openssl AND TARGET external_crypto)
  find_package(Threads REQUIRED)
  # CMake keeps the order of archives only within one list, not across interface targets.
  target_link_libraries(external_openssl INTERFACE ${VARPULIS_ARCHIVE_crypto} ${VARPULIS_ARCHIVE_zlib} ${VARPULIS_ARCHIVE_zstd}
                        Threads::Threads ${CMAKE_DL_LIBS})
endif()
