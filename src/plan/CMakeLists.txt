varpulis_library(plan DEPS sema regex)
