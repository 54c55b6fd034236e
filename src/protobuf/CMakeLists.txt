varpulis_library(protobuf DEPS schema client)
