varpulis_library(letters DEPS live TEST_DEPS ops functions connect)
