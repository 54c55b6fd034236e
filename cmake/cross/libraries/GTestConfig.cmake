# find_package(GTest) in a target's prefix. The headers are already on the include path.
foreach(library IN ITEMS gtest gtest_main gmock)
  if(NOT TARGET GTest::${library})
    add_library(GTest::${library} STATIC IMPORTED)
    set_target_properties(GTest::${library} PROPERTIES IMPORTED_LOCATION ${VARPULIS_PREFIX}/lib/lib${library}.a)
  endif()
endforeach()
