varpulis_library(schema DEPS codec)
