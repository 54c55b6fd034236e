varpulis_library(hosting DEPS live letters TEST_DEPS ops functions connect)
