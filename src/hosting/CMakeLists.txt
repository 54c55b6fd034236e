varpulis_library(hosting DEPS live TEST_DEPS ops functions connect)
