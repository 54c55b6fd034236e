varpulis_library(ops DEPS client catalog regex pattern rowpattern trend forecast TEST_DEPS expr APART event_time_window_test.cpp join_test.cpp)
varpulis_extensions(ops operator NAMES
  sql_attach sql_extend sql_group sql_number sql_over sql_rank sql_reorder sql_sort sql_sort_keys sql_unnest sql_windows
  aggregate alert all allowed_lateness any collect concurrent context correlate distinct each emit enrich episode extract filter first forecast fork from
  having limit log longest map match not on on_error on_timeout order_by partition_by pattern previous print process score select selection skip
  stam step_within stnm strict subsets tap throttle to top trend_aggregate watermark where window within
  coverage match_recognize key delete_when expire)
