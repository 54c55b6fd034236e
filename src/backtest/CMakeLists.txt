varpulis_library(backtest DEPS engine codec report)
