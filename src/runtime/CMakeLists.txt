# formats implements codec/time_parser_value.h, with which tasks exchange the time rules of their input.
varpulis_library(runtime DEPS plan state codec formats)
