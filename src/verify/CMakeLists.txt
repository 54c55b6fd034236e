varpulis_library(verify DEPS chaos)
