varpulis_library(detect DEPS live sigma)
