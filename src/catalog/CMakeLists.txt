varpulis_library(catalog DEPS codec data rowpattern state table)
