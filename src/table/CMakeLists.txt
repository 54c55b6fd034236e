varpulis_library(table DEPS state)
