varpulis_library(sema DEPS sql vpl expr catalog APART bind_pattern.cpp bind_trend.cpp check_early.cpp check_state.cpp constant_value.cpp TEST_DEPS ops functions formats connect)
