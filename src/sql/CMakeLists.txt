varpulis_library(sql DEPS vpl rowpattern)
