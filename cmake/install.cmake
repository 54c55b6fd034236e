# What `cmake --install` puts where. Component `program`: for people who run rules; `development`: for programs that embed the engine
# (apps/library); `cluster`: install_cluster.cmake. cmake/package.cmake makes packages of them.
include(GNUInstallDirs)

# Libraries that are linked in, or compiled in from their headers, ask that their notices go along.
set(notices "")
foreach(file IN ITEMS LICENSE LICENSE-MIT LICENSE-APACHE)
  file(READ ${file} text)
  string(APPEND notices "${text}\n")
endforeach()
foreach(package IN ITEMS libre2-dev libabsl-dev zlib1g-dev libzstd-dev libssl-dev libsqlite3-dev libyaml-cpp-dev libhiredis-dev libfmt-dev libxxhash-dev
                         nlohmann-json3-dev libtomlplusplus-dev)
  if(EXISTS /usr/share/doc/${package}/copyright)
    file(READ /usr/share/doc/${package}/copyright text)
    string(APPEND notices "\n======== Contained: ${package}\n\n${text}\n")
  endif()
endforeach()
if(VARPULIS_CONSOLE AND EXISTS ${VARPULIS_CONSOLE_FOLDER}/licenses.txt)
  file(READ ${VARPULIS_CONSOLE_FOLDER}/licenses.txt text)
  string(APPEND notices "${text}")
endif()
set(VARPULIS_GENERATED ${PROJECT_BINARY_DIR}/generated)
file(WRITE ${VARPULIS_GENERATED}/copyright "${notices}")

# Debug information is four fifths of the program and more of the library. CMake's own stripping leaves archives alone.
function(varpulis_strip component pattern)
  if(CMAKE_STRIP)
    install(CODE "file(GLOB files \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${pattern}\")
  if(files)
    execute_process(COMMAND \"${CMAKE_STRIP}\" --strip-debug \${files} COMMAND_ERROR_IS_FATAL ANY)
  endif()" COMPONENT ${component})
  endif()
endfunction()

set(documents ${CMAKE_INSTALL_DATAROOTDIR}/doc/libvarpulis-dev)
varpulis_strip(development lib/libvarpulis.a)
install(DIRECTORY examples/embedding DESTINATION ${documents}/examples COMPONENT development)
install(FILES docs/guide/embedding.md ${VARPULIS_GENERATED}/copyright DESTINATION ${documents} COMPONENT development)
if(NOT VARPULIS_PROGRAM)
  return()
endif()

set(documents ${CMAKE_INSTALL_DATAROOTDIR}/doc/varpulis)
install(TARGETS varpulis RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT program)
# Editors look for a language server by its name.
install(CODE "file(CREATE_LINK varpulis \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/varpulis-lsp\" SYMBOLIC)" COMPONENT program)
varpulis_strip(program ${CMAKE_INSTALL_BINDIR}/varpulis)
varpulis_strip(program lib/varpulis/varpulis_*.so)
install(FILES README.md ${VARPULIS_GENERATED}/copyright DESTINATION ${documents} COMPONENT program)
install(DIRECTORY docs examples DESTINATION ${documents} COMPONENT program)
install(FILES cmake/varpulis@.service cmake/varpulis-server.service DESTINATION lib/systemd/system COMPONENT program)
include(cmake/install_cluster.cmake)

# varpulis_printed(<folder> <file> <argument>...): what the program itself prints is installed as this file.
function(varpulis_printed folder file)
  install(CODE "execute_process(COMMAND \"$<TARGET_FILE:varpulis>\" ${ARGN} OUTPUT_FILE \"${VARPULIS_GENERATED}/${file}\" COMMAND_ERROR_IS_FATAL ANY)
  file(INSTALL \"${VARPULIS_GENERATED}/${file}\" DESTINATION \"\${CMAKE_INSTALL_PREFIX}/${folder}\")" COMPONENT program)
endfunction()
varpulis_printed(${CMAKE_INSTALL_MANDIR}/man1 varpulis.1 manual)
varpulis_printed(${CMAKE_INSTALL_DATADIR}/bash-completion/completions varpulis completions bash)
varpulis_printed(${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d varpulis.fish completions fish)
# Debian's zsh looks elsewhere for what its packages bring.
install(CODE "set(zsh_folder site-functions)
  if(CMAKE_INSTALL_PREFIX STREQUAL \"/usr\" AND EXISTS /etc/debian_version)
    set(zsh_folder vendor-completions)
  endif()" COMPONENT program)
varpulis_printed(${CMAKE_INSTALL_DATADIR}/zsh/\${zsh_folder} _varpulis completions zsh)
