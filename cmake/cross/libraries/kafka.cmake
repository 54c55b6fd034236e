# librdkafka with TLS, SCRAM and all compression codecs, without OIDC (libcurl) and Cyrus SASL.
set(features SSL ZLIB ZSTD SNAPPY LZ4_EXT SASL_SCRAM SASL_OAUTHBEARER HDRHISTOGRAM)
list(TRANSFORM features PREPEND WITH_)
set(unused "lz4[a-z]*|rddl|rdhttp|rdkafka_(plugin|sasl_cyrus|sasl_oauthbearer_oidc)")
if(WIN32)
  set(defines ${features} WITHOUT_WIN32_CONFIG ENABLE_DEVEL=0 UNICODE)
else()
  set(defines "")
  string(APPEND unused "|regexp|rdkafka_sasl_win32")
  foreach(feature IN LISTS features ITEMS HAVE_ATOMICS_32 HAVE_ATOMICS_64 HAVE_REGEX HAVE_STRNDUP HAVE_RAND_R HAVE_PTHREAD_SETNAME_DARWIN)
    set(${feature} ON)
  endforeach()
endif()
# The sources include "../config.h".
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/rdkafka/include)
configure_file(${sources}/librdkafka/packaging/cmake/config.h.in rdkafka/config.h)
library(rdkafka librdkafka/src FILES *.c WITHOUT ${unused} HEADERS rdkafka.h INTO librdkafka
        DEFINES ${defines} LIBRDKAFKA_STATICLIB CJSON_HIDE_SYMBOLS)
# GCC 14 turns these warnings into errors.
target_compile_options(rdkafka PRIVATE -Wno-incompatible-pointer-types -Wno-int-conversion)
