varpulis_library(backtest DEPS engine input report sql)
