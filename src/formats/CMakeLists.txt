varpulis_library(formats DEPS avro catalog codec protobuf LINKS external::expat external::minizip)
# Help lists the formats in this order.
varpulis_extensions(formats format NAMES raw syslog logfmt cef clf cri msgpack w3c influx xml parquet arrow xlsx avro protobuf sparkplug windows evtx)
