varpulis_library(coverage DEPS scenario)
