option(VARPULIS_PORTABLE "On Linux, use the portable POSIX back end, in order to test the code that macOS runs" OFF)

# The sources of the target system, as a regular expression; README.md describes the directories.
set(libraries ${CMAKE_DL_LIBS})
string(TOLOWER ${CMAKE_SYSTEM_NAME} system)
if(WIN32)
  set(back_end "windows/[^/]+")
  set(libraries ws2_32 iphlpapi crypt32 advapi32 shell32 psapi -Wl,--wrap=pthread_detach
      -Wl,--wrap=_ZNSt10filesystem10remove_allERKNS_7__cxx114pathERSt10error_code
      -Wl,--wrap=_ZNSt10filesystem16create_hard_linkERKNS_7__cxx114pathES3_RSt10error_code)
  set(VARPULIS_TESTS ON)  # for this directory only: the fixtures of other unit tests call POSIX
elseif(system STREQUAL "linux" AND NOT VARPULIS_PORTABLE)
  set(back_end "(posix|linux)/[^/]+")
elseif(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${system}/system.cpp)
  set(back_end "(posix|portable)/[^/]+|${system}/system\\.cpp")
else()
  message(FATAL_ERROR "There is no port to ${CMAKE_SYSTEM_NAME}. Hint: src/os/README.md describes how to add src/os/${system}/system.cpp.")
endif()
if(APPLE)
  # Describes a library that is part of macOS, but not of Zig.
  list(APPEND libraries ${CMAKE_CURRENT_SOURCE_DIR}/darwin/libiconv.tbd)
endif()

file(GLOB foreign CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*/*.cpp)
set(for_plugins ${foreign})
list(FILTER foreign EXCLUDE REGEX "/(${back_end})$")
varpulis_library(os DEPS base LINKS ${libraries} WITHOUT ${foreign})

# What the plugins in clients/ link. These files need only the standard library.
list(REMOVE_ITEM for_plugins ${foreign})
list(FILTER for_plugins INCLUDE REGEX "/(socket|identity)\\.cpp$")
add_library(varpulis_os_for_plugins STATIC EXCLUDE_FROM_ALL ${for_plugins})
target_include_directories(varpulis_os_for_plugins PUBLIC ${PROJECT_SOURCE_DIR}/src)
if(WIN32)
  target_link_libraries(varpulis_os_for_plugins PUBLIC ws2_32)
endif()
