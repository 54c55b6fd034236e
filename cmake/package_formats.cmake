# Read by cpack before it makes packages of one format.
if(CPACK_GENERATOR STREQUAL "TGZ")
  set(CPACK_COMPONENT_INCLUDE_TOPLEVEL_DIRECTORY ON)
endif()
if(CPACK_GENERATOR STREQUAL "DEB")
  # The program itself needs the C library alone; each loadable part needs a library more, under a name that differs between distributions.
  # apt installs what is recommended, and the user can opt out.
  set(recommended "")
  set(suggested "")
  file(GLOB parts ${CPACK_VARPULIS_PROGRAM_FOLDER}/varpulis_*.so)
  foreach(part IN LISTS parts)
    if(part MATCHES "mysql|onnx")  # these bring much, or settings of their own
      list(APPEND suggested -dSuggests ${part})
    else()
      list(APPEND recommended -dRecommends ${part})
    endif()
  endforeach()
  # dpkg-shlibdeps wants to stand in a source package.
  set(folder ${CPACK_PACKAGE_DIRECTORY}/dependencies)
  file(WRITE ${folder}/debian/control "Source: varpulis\n\nPackage: varpulis\nArchitecture: any\n")
  execute_process(COMMAND dpkg-shlibdeps -O -dDepends ${CPACK_VARPULIS_PROGRAM_FOLDER}/varpulis ${recommended} ${suggested}
                  WORKING_DIRECTORY ${folder} OUTPUT_VARIABLE lines ERROR_VARIABLE problems RESULT_VARIABLE status)
  if(NOT status EQUAL 0)
    message(FATAL_ERROR "dpkg-shlibdeps failed:\n${problems}")
  endif()
  file(REMOVE_RECURSE ${folder})
  foreach(field IN ITEMS Depends Recommends Suggests)
    if(lines MATCHES "shlibs:${field}=([^\n]*)")
      string(TOUPPER ${field} name)
      set(CPACK_DEBIAN_PROGRAM_PACKAGE_${name} "${CMAKE_MATCH_1}")
    endif()
  endforeach()
endif()
