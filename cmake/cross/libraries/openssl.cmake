# OpenSSL, with its own build system. It loads no modules and no configuration file.
set(disabled shared module dso engine autoload-config legacy tests async ui-console comp dtls srp srtp cms cmp ct ts rfc3779 ec2m gost
    aria bf blake2 camellia cast idea md4 mdc2 ocb rc2 rc4 rmd160 seed siv sm2 sm3 sm4 whirlpool makedepend)
list(TRANSFORM disabled PREPEND no-)
# Certificates in openssldir are trusted, so only administrators may be able to create it.
if(WIN32)
  set(platform mingw64 "--openssldir=C:/Program Files/Common Files/SSL")
else()
  string(REPLACE "macos" "darwin64" platform ${VARPULIS_TARGET}-cc)
  # Zig has no CommonCrypto headers; OpenSSL then uses getentropy.
  list(APPEND platform --openssldir=/etc/ssl CPPFLAGS=-DOPENSSL_NO_APPLE_CRYPTO_RANDOM)
endif()

# The library records its compiler's command line, so that must not contain a path of this machine.
set(directory ${PROJECT_BINARY_DIR}/openssl)
cmake_path(GET CMAKE_C_COMPILER FILENAME compiler)
cmake_path(GET CMAKE_C_COMPILER PARENT_PATH tools)
set(run ${CMAKE_COMMAND} -E env --modify PATH=path_list_prepend:${tools} SOURCE_DATE_EPOCH=1)
if(NOT EXISTS ${VARPULIS_PREFIX}/include/openssl)
  file(MAKE_DIRECTORY ${directory})
  file(RELATIVE_PATH script ${directory} ${sources}/openssl/Configure)
  execute_process(COMMAND ${run} perl ${script} ${platform} ${disabled} CC=${compiler} AR=${CMAKE_AR} RANLIB=${CMAKE_RANLIB} "CFLAGS=-O${LEVEL} -w"
                  WORKING_DIRECTORY ${directory} COMMAND_ERROR_IS_FATAL ANY)
  execute_process(COMMAND ${run} make -s -j${JOBS} build_generated WORKING_DIRECTORY ${directory} COMMAND_ERROR_IS_FATAL ANY)
  file(COPY ${sources}/openssl/include/openssl ${directory}/include/openssl DESTINATION ${VARPULIS_PREFIX}/include FILES_MATCHING PATTERN *.h)
endif()
add_custom_target(openssl ALL
  COMMAND ${run} make -s -j${JOBS} libcrypto.a libssl.a
  COMMAND ${CMAKE_COMMAND} -E copy libcrypto.a libssl.a ${VARPULIS_PREFIX}/lib
  WORKING_DIRECTORY ${directory} VERBATIM)
