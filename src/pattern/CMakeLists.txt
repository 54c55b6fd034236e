varpulis_library(pattern DEPS data state sums APART continuations.cpp one_run_numbers.cpp)
