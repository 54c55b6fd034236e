varpulis_library(mutate DEPS coverage)
