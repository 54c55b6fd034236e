varpulis_library(compare DEPS report whynot)
