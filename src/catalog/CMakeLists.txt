varpulis_library(catalog DEPS codec data state)
