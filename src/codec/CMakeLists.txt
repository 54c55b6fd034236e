varpulis_library(codec DEPS data LINKS external::zlib external::zstd APART csv_verdict.cpp)
