varpulis_library(chaos DEPS compare)
