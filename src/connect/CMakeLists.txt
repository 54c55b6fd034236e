find_package(Threads REQUIRED)

varpulis_left_out(without)
varpulis_library(connect DEPS catalog client input journal mqtt regex LINKS Threads::Threads APART mqtt_settings.cpp WITHOUT ${without})

# Each file <name>.cpp that defines <name>_connector() is a type.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
set(types "")
foreach(source IN LISTS sources)
  cmake_path(GET source STEM name)
  file(STRINGS ${source} definition REGEX "ConnectorDescriptor ${name}_connector[(]")
  if(definition AND source IN_LIST without)
    message(FATAL_ERROR "${name}.cpp includes a header that needs a network, so the demo would not link. "
                        "Hint: move that code to another file, and add a replacement to no_connections.cpp")
  elseif(definition)
    list(APPEND types ${name})
  endif()
endforeach()
varpulis_extensions(connect connector NAMES ${types})
