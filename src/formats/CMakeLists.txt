varpulis_library(formats DEPS catalog codec LINKS external::expat external::minizip)
# Help lists the formats in this order.
varpulis_extensions(formats format NAMES raw syslog logfmt cef clf cri msgpack w3c influx xml parquet arrow xlsx)
