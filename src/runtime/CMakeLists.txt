varpulis_library(runtime DEPS plan state codec)
