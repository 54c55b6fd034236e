varpulis_library(rowpattern DEPS base)
