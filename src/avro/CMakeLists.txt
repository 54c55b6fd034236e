varpulis_library(avro DEPS schema)
