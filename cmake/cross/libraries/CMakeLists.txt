# Builds the third-party libraries of one target into its prefix, from the sources that tools/dev/shared/cross.sh unpacks.
# Only the parts that the product uses are compiled, without the libraries' own configuration checks.
cmake_minimum_required(VERSION 4.4)
project(varpulis_libraries LANGUAGES C CXX)

set(sources ${VARPULIS_CROSS_CACHE}/sources)
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${VARPULIS_PREFIX}/lib)
set(CMAKE_C_STANDARD 11)
set(CMAKE_CXX_STANDARD 14)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_C_VISIBILITY_PRESET hidden)
set(options -O${LEVEL} -w -DNDEBUG -ffp-contract=off -ffile-prefix-map=${VARPULIS_CROSS_CACHE}=.)
add_compile_options(${options})

# library(<name> <directory> FILES <glob>... WITHOUT <regex> INCLUDES <directory>... DEFINES <macro>... HEADERS <glob>... INTO <directory>)
function(library name directory)
  cmake_parse_arguments(ARG "" "WITHOUT;INTO" "FILES;INCLUDES;DEFINES;HEADERS" ${ARGN})
  foreach(paths IN ITEMS FILES INCLUDES HEADERS)
    list(TRANSFORM ARG_${paths} PREPEND ${sources}/${directory}/)
  endforeach()
  file(GLOB files ${ARG_FILES})
  if(ARG_WITHOUT)
    list(FILTER files EXCLUDE REGEX "/(${ARG_WITHOUT})\\.c$")
  endif()
  add_library(${name} STATIC ${files})
  target_include_directories(${name} PRIVATE ${ARG_INCLUDES} ${PROJECT_BINARY_DIR}/${name}/include ${VARPULIS_PREFIX}/include)
  target_compile_definitions(${name} PRIVATE ${ARG_DEFINES})
  if(ARG_HEADERS)
    file(GLOB headers ${ARG_HEADERS})
    file(COPY ${headers} DESTINATION ${VARPULIS_PREFIX}/include/${ARG_INTO})
  endif()
endfunction()

library(re2 re2 FILES re2/*.cc util/rune.cc util/strutil.cc INCLUDES . HEADERS re2/re2.h re2/set.h re2/filtered_re2.h re2/stringpiece.h INTO re2)
library(yaml-cpp yaml-cpp FILES src/*.cpp HEADERS include/yaml-cpp)
target_precompile_headers(re2 PRIVATE <algorithm> <cstdint> <map> <memory> <sstream> <string> <vector>)
target_precompile_headers(yaml-cpp REUSE_FROM re2)

library(snappy snappy FILES snappy.cc snappy-c.cc snappy-sinksource.cc snappy-stubs-internal.cc HEADERS snappy-c.h
        DEFINES HAVE_BUILTIN_CTZ HAVE_BUILTIN_EXPECT)
set(HAVE_SYS_UIO_H_01 0)
configure_file(${sources}/snappy/snappy-stubs-public.h.in snappy/include/snappy-stubs-public.h)

library(gtest googletest/googletest FILES src/gtest-all.cc INCLUDES . HEADERS include/gtest)
library(gtest_main googletest/googletest FILES src/gtest_main.cc)
library(gmock googletest/googlemock FILES src/gmock-all.cc INCLUDES . HEADERS include/gmock)
foreach(name IN ITEMS gtest gtest_main gmock)
  set_target_properties(${name} PROPERTIES CXX_STANDARD 17)
  target_compile_options(${name} PRIVATE -O0)
endforeach()
file(COPY GTestConfig.cmake DESTINATION ${VARPULIS_PREFIX}/lib/cmake/GTest)

# Linux has the C libraries.
if(VARPULIS_TARGET STREQUAL "portable")
  return()
endif()

# fdopen: zlib 1.2 mistakes macOS for Mac OS 9.
library(z zlib FILES *.c WITHOUT "gz[a-z]+" HEADERS zlib.h zconf.h DEFINES fdopen=fdopen)
library(minizip zlib/contrib/minizip FILES unzip.c ioapi.c HEADERS unzip.h ioapi.h INTO minizip)
library(zstd libzstd/lib FILES common/*.c compress/*.c decompress/*.c HEADERS zstd.h zstd_errors.h DEFINES ZSTD_DISABLE_ASM ZSTD_TRACE=0)
if(LEVEL LESS 2)
  target_compile_definitions(zstd PRIVATE ZSTD_NO_INLINE)
endif()
library(lz4 lz4/lib FILES lz4.c lz4hc.c lz4frame.c xxhash.c HEADERS lz4.h lz4frame.h DEFINES XXH_NAMESPACE=LZ4_)
library(brotlicommon brotli/c FILES common/*.c HEADERS include/brotli)
library(brotlidec brotli/c FILES dec/*.c)
library(yaml libyaml FILES src/*.c HEADERS include/yaml.h
        DEFINES YAML_DECLARE_STATIC YAML_VERSION_MAJOR=0 YAML_VERSION_MINOR=2 YAML_VERSION_PATCH=5 YAML_VERSION_STRING="0.2.5")

library(expat expat/expat/lib FILES xmlparse.c xmlrole.c xmltok.c HEADERS expat.h expat_external.h
        DEFINES BYTEORDER=1234 XML_DTD XML_GE=1 XML_NS XML_CONTEXT_BYTES=1024 $<$<PLATFORM_ID:Darwin>:HAVE_ARC4RANDOM_BUF>)
file(CONFIGURE OUTPUT expat/include/expat_config.h CONTENT "")

# Without HAVE_USLEEP, a locked database is retried once a second.
library(sqlite3 sqlite3 FILES sqlite3.c HEADERS sqlite3.h
        DEFINES HAVE_USLEEP SQLITE_ENABLE_LOCKING_STYLE=0 SQLITE_WITHOUT_ZONEMALLOC SQLITE_OMIT_LOAD_EXTENSION SQLITE_SECURE_DELETE
                SQLITE_USE_URI SQLITE_ENABLE_MATH_FUNCTIONS SQLITE_LIKE_DOESNT_MATCH_BLOBS SQLITE_MAX_VARIABLE_NUMBER=250000)

if(VARPULIS_TARGET STREQUAL "macos-x86_64")
  add_library(cpu_model STATIC cpu_model.c)
endif()
include(openssl.cmake)
include(kafka.cmake)
