# Loadable parts beside the program, each of which needs a library that the program itself does not (docs/adr/0009).
# varpulis_client(<name> INCLUDES <folder>... LINKS <library>... SHARES <other>... BASE <file>...): varpulis_<name>.so, of the folder <name>,
# of the folders <other>, which several parts have, and of these files of src/base: of our libraries a part links only varpulis_os_for_plugins
# ./dev installs the distribution packages that the comments `packages <set>:` name: `clients` to build, `services` to test.

# Libraries behind a part use the shared C++ run-time: with one of its own, the part could not catch what they throw.
get_directory_property(options LINK_OPTIONS)
if(NOT VARPULIS_TARGET STREQUAL "portable")
  list(FILTER options EXCLUDE REGEX "^-static-lib")
endif()
set_directory_properties(PROPERTIES LINK_OPTIONS "${options}")

# varpulis_client_sources(<target> <folder>)
function(varpulis_client_sources target folder)
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
  varpulis_group(groups client_${folder} FILES ${sources})
  target_sources(${target} PRIVATE ${groups})
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/src)
  if(VARPULIS_SANITIZE MATCHES undefined)
    target_compile_options(${target} PRIVATE -fno-sanitize=vptr)  # the libraries do not export their type information
  endif()
endfunction()

# varpulis_client_exports(<name>): a DLL exports the entry points that its sources define.
function(varpulis_client_exports name)
  file(GLOB sources ${CMAKE_CURRENT_SOURCE_DIR}/${name}/*.cpp)
  set(exports "")
  foreach(source IN LISTS sources)
    file(READ ${source} text)
    string(REGEX MATCHALL "varpulis_[a-z]+_[0-9]+" found "${text}")
    list(APPEND exports ${found})
  endforeach()
  if(name STREQUAL "kafka")
    list(APPEND exports OPENSSL_init_crypto)  # the loader disables OpenSSL's exit handler
  endif()
  varpulis_dll_exports(varpulis_client_${name} ${exports})
endfunction()

function(varpulis_client name)
  cmake_parse_arguments(ARG "" "" "INCLUDES;LINKS;SHARES;BASE" ${ARGN})
  list(APPEND ARG_BASE assert.cpp secret.cpp)
  list(TRANSFORM ARG_BASE PREPEND ${PROJECT_SOURCE_DIR}/src/base/)
  add_library(varpulis_client_${name} MODULE ${ARG_BASE})
  varpulis_client_sources(varpulis_client_${name} ${name})
  foreach(other IN LISTS ARG_SHARES)
    if(NOT TARGET varpulis_shared_${other})
      add_library(varpulis_shared_${other} OBJECT)
      varpulis_client_sources(varpulis_shared_${other} ${other})
    endif()
    target_link_libraries(varpulis_client_${name} PRIVATE varpulis_shared_${other})
  endforeach()
  target_include_directories(varpulis_client_${name} SYSTEM PRIVATE ${ARG_INCLUDES})
  target_link_libraries(varpulis_client_${name} PRIVATE varpulis_os_for_plugins ${ARG_LINKS})
  set_target_properties(varpulis_client_${name} PROPERTIES
    PREFIX "" OUTPUT_NAME varpulis_${name} LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/apps/varpulis
    INSTALL_RPATH_USE_LINK_PATH ON)
  if(WIN32)
    varpulis_client_exports(${name})
  endif()
  add_dependencies(product varpulis_client_${name})
  # Optional: a build of the program alone can be installed too.
  install(TARGETS varpulis_client_${name} LIBRARY DESTINATION lib/varpulis COMPONENT program OPTIONAL)
endfunction()

# varpulis_find(<NAME> <header> <variable> <library> <subfolder of the header>...): sets VARPULIS_<NAME>_INCLUDE and the variable
function(varpulis_find name header variable library)
  find_path(VARPULIS_${name}_INCLUDE ${header} PATH_SUFFIXES ${ARGN})
  find_library(${variable} ${library})
  mark_as_advanced(VARPULIS_${name}_INCLUDE ${variable})
endfunction()

# packages clients: libcurl4-openssl-dev
option(VARPULIS_HTTP "Build the part for lookups over HTTP, if libcurl is installed" ON)
varpulis_find(CURL curl/curl.h VARPULIS_CURL curl)
set(curl_version 0)
if(VARPULIS_CURL_INCLUDE)
  file(STRINGS ${VARPULIS_CURL_INCLUDE}/curl/curlver.h curl_version REGEX "^#define LIBCURL_VERSION \"")
  string(REGEX REPLACE "[^0-9.]" "" curl_version "${curl_version}")
endif()
if(VARPULIS_HTTP AND VARPULIS_CURL AND curl_version VERSION_GREATER_EQUAL 7.85)
  varpulis_client(http INCLUDES ${VARPULIS_CURL_INCLUDE} LINKS ${VARPULIS_CURL} BASE json_text.cpp code_point.cpp)
else()
  message(STATUS "varpulis_http.so is left out: install libcurl4-openssl-dev, 7.85 or newer, for lookups over HTTP")
endif()

# packages clients: libpq-dev libmariadb-dev
# packages services: postgresql mariadb-server-core mariadb-client-core sqlite3
option(VARPULIS_SQL "Build the parts for lookups in databases, each if its library is installed" ON)
varpulis_find(POSTGRESQL libpq-fe.h VARPULIS_POSTGRESQL_LIBRARY pq postgresql)
if(VARPULIS_SQL AND VARPULIS_POSTGRESQL_LIBRARY AND VARPULIS_POSTGRESQL_INCLUDE)
  varpulis_client(postgresql INCLUDES ${VARPULIS_POSTGRESQL_INCLUDE} LINKS ${VARPULIS_POSTGRESQL_LIBRARY} SHARES database)
else()
  message(STATUS "varpulis_postgresql.so is left out: install libpq-dev for lookups in PostgreSQL")
endif()
varpulis_find(MYSQL mysql.h VARPULIS_MYSQL_LIBRARY mariadb mariadb)
if(VARPULIS_SQL AND VARPULIS_MYSQL_LIBRARY AND VARPULIS_MYSQL_INCLUDE)
  varpulis_client(mysql INCLUDES ${VARPULIS_MYSQL_INCLUDE} LINKS ${VARPULIS_MYSQL_LIBRARY} SHARES database)
else()
  message(STATUS "varpulis_mysql.so is left out: install libmariadb-dev for lookups in MySQL and MariaDB")
endif()
varpulis_find(SQLITE sqlite3.h VARPULIS_SQLITE_LIBRARY sqlite3)
if(VARPULIS_SQL AND VARPULIS_SQLITE_LIBRARY AND VARPULIS_SQLITE_INCLUDE)
  varpulis_client(sqlite INCLUDES ${VARPULIS_SQLITE_INCLUDE} LINKS ${VARPULIS_SQLITE_LIBRARY} SHARES database)
else()
  message(STATUS "varpulis_sqlite.so is left out: install libsqlite3-dev for lookups in SQLite")
endif()

# packages clients: libhiredis-dev
# packages services: redis-server
option(VARPULIS_REDIS "Build the part for Redis, if hiredis is installed" ON)
varpulis_find(HIREDIS hiredis/hiredis.h VARPULIS_HIREDIS libhiredis.a)
if(VARPULIS_REDIS AND VARPULIS_HIREDIS AND VARPULIS_HIREDIS_INCLUDE)
  varpulis_client(redis INCLUDES ${VARPULIS_HIREDIS_INCLUDE} LINKS ${VARPULIS_HIREDIS})
else()
  message(STATUS "varpulis_redis.so is left out: install libhiredis-dev for Redis")
endif()

# packages clients: libnats-dev
# packages services: nats-server
option(VARPULIS_NATS "Build the part for NATS, if its client is installed" ON)
varpulis_find(NATS nats/nats.h VARPULIS_NATS_LIBRARY nats)
find_library(VARPULIS_CRYPTO crypto)
mark_as_advanced(VARPULIS_CRYPTO)
if(VARPULIS_NATS AND VARPULIS_NATS_LIBRARY AND VARPULIS_NATS_INCLUDE AND VARPULIS_CRYPTO)
  varpulis_client(nats INCLUDES ${VARPULIS_NATS_INCLUDE} LINKS ${VARPULIS_NATS_LIBRARY} ${VARPULIS_CRYPTO})
else()
  message(STATUS "varpulis_nats.so is left out: install libnats-dev and libssl-dev for NATS")
endif()

# packages clients: librdkafka-dev
option(VARPULIS_KAFKA "Build the part for Kafka, if librdkafka is installed" ON)
varpulis_find(KAFKA librdkafka/rdkafka.h VARPULIS_KAFKA_LIBRARY rdkafka)
set(rdkafka_version 0)
if(VARPULIS_KAFKA_INCLUDE)
  file(STRINGS ${VARPULIS_KAFKA_INCLUDE}/librdkafka/rdkafka.h rdkafka_version REGEX "^#define RD_KAFKA_VERSION ")
  string(REGEX REPLACE "^.*(0x[0-9a-fA-F]+).*$" "\\1" rdkafka_version "${rdkafka_version}")
endif()
# Older ones are untested.
if(VARPULIS_KAFKA AND VARPULIS_KAFKA_LIBRARY AND rdkafka_version STRGREATER_EQUAL 0x02000000)
  varpulis_client(kafka INCLUDES ${VARPULIS_KAFKA_INCLUDE} LINKS ${VARPULIS_KAFKA_LIBRARY})
  if(NOT LINUX)  # librdkafka is a static library there
    target_link_libraries(varpulis_client_kafka PRIVATE external::openssl external::lz4)
  endif()
else()
  message(STATUS "varpulis_kafka.so is left out: install librdkafka-dev, 2.0 or newer, for connectors of type kafka")
endif()

# packages clients: libprotobuf-dev libprotoc-dev
# packages services: protobuf-compiler
option(VARPULIS_PROTOBUF "Build the plugin that parses Protobuf schemas, if libprotobuf is installed" ON)
varpulis_find(PROTOBUF google/protobuf/compiler/parser.h VARPULIS_PROTOBUF_LIBRARY protobuf)
# Versions after 3.21 lack this header and have another API.
if(VARPULIS_PROTOBUF AND VARPULIS_PROTOBUF_LIBRARY AND EXISTS ${VARPULIS_PROTOBUF_INCLUDE}/google/protobuf/stubs/logging.h)
  varpulis_client(protobuf INCLUDES ${VARPULIS_PROTOBUF_INCLUDE} LINKS ${VARPULIS_PROTOBUF_LIBRARY} BASE base64.cpp)
  if(VARPULIS_TARGET STREQUAL "portable")  # the distribution's libprotobuf uses libstdc++
    target_compile_options(varpulis_client_protobuf PRIVATE -stdlib=libstdc++)
    set_target_properties(varpulis_client_protobuf PROPERTIES LINK_OPTIONS -stdlib=libstdc++)
  endif()
else()
  message(STATUS "varpulis_protobuf.so is left out: install libprotobuf-dev and libprotoc-dev 3.21 for the format protobuf")
endif()

option(VARPULIS_ONNX "Build the part for models, if ONNX Runtime is installed" ON)
set(VARPULIS_ONNX_ROOT "" CACHE PATH "Folder with include/ and lib/ of ONNX Runtime, where it is not in the system's places")
find_path(VARPULIS_ONNX_INCLUDE onnxruntime_c_api.h HINTS ${VARPULIS_ONNX_ROOT} PATH_SUFFIXES include include/onnxruntime onnxruntime include/onnxruntime/core/session)
find_library(VARPULIS_ONNX_LIBRARY onnxruntime HINTS ${VARPULIS_ONNX_ROOT} PATH_SUFFIXES lib)
mark_as_advanced(VARPULIS_ONNX_INCLUDE VARPULIS_ONNX_LIBRARY)
if(VARPULIS_ONNX AND VARPULIS_ONNX_INCLUDE AND VARPULIS_ONNX_LIBRARY)
  varpulis_client(onnx INCLUDES ${VARPULIS_ONNX_INCLUDE} LINKS ${VARPULIS_ONNX_LIBRARY})
else()
  message(STATUS "varpulis_onnx.so is left out: install ONNX Runtime for .score, and name its folder by VARPULIS_ONNX_ROOT")
endif()
