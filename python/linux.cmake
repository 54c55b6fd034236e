# install_linux_build(<directory>): adds stripped copies of a release build's files to the wheel.
function(install_linux_build build)
  install_stripped(${build}/apps/c_api/libvarpulis_c.so.1 varpulis)
  install_stripped(${build}/apps/varpulis/varpulis ${SKBUILD_SCRIPTS_DIR})
  file(GLOB plugins ${build}/apps/varpulis/varpulis_*.so)
  foreach(plugin IN LISTS plugins)
    install_stripped(${plugin} ${SKBUILD_DATA_DIR}/libexec/varpulis)  # pip install --target discards lib/
  endforeach()
  install(FILES ${build}/generated/copyright DESTINATION ${SKBUILD_METADATA_DIR}/licenses)
endfunction()

function(install_stripped file destination)
  cmake_path(GET file FILENAME name)
  set(copy ${PROJECT_BINARY_DIR}/${name})
  install(CODE "execute_process(COMMAND \"${CMAKE_STRIP}\" -o \"${copy}\" \"${file}\" COMMAND_ERROR_IS_FATAL ANY)")
  install(PROGRAMS ${copy} DESTINATION ${destination})
endfunction()
