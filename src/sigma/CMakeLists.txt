varpulis_library(sigma DEPS vpl codec regex LINKS external::libyaml)
