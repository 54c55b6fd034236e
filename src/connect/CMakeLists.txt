find_package(Threads REQUIRED)

varpulis_left_out(without)
varpulis_library(connect DEPS catalog client input journal mqtt LINKS Threads::Threads APART mqtt_settings.cpp WITHOUT ${without})

# Each file <name>.cpp that defines <name>_connector() is a type.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
set(types "")
foreach(source IN LISTS sources)
  cmake_path(GET source STEM name)
  file(STRINGS ${source} definition REGEX "ConnectorDescriptor ${name}_connector[(]")
  if(definition)
    list(APPEND types ${name})
  endif()
endforeach()
varpulis_extensions(connect connector NAMES ${types})
