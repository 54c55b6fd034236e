varpulis_library(input DEPS formats APART format_guess.cpp gzip_source.cpp)
