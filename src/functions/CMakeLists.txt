varpulis_library(functions DEPS catalog sums regex LINKS external::re2 APART aggregate_test.cpp)

varpulis_extensions(functions function NAMES
  abs acos asin atan atan2 ceil clamp cos degrees exp floor haversine_km in_polygon log log10 max min pow radians round sin sqrt tan
  concat ends_with extract format join lower regex_match replace split starts_with substring trim upper
  casefold contains_all contains_any ends_with_any equals_any in_cidr regex_match_any starts_with_any wildcard_match
  all any avg contains count filter first flatten get keys last len map pop push range reverse set sliding_pairs sort sum unique values variance zip
  base64_decode coalesce if_null is_array is_bool is_float is_int is_map is_null is_string parse_json to_float to_int to_json to_string try_float try_int type_of
  date_trunc day day_of_week duration_between format_time hour minute month parse_time second timestamp year
  event_field event_text event_time event_type now random uuid
  sql_abs sql_array_join sql_cast sql_ceil sql_concat sql_date_add sql_date_diff sql_element_at sql_extract sql_floor sql_from_unixtime
  sql_like sql_ltrim sql_regexp_extract sql_round sql_rtrim sql_sign sql_strpos sql_substring sql_trim sql_try_cast
  sql_convert_tz sql_date_format sql_from_epoch sql_to_char sql_to_epoch sql_to_timestamp sql_to_timestamp_ltz
  sql_decimal sql_decimal_text sql_div0 sql_log2 sql_safe_divide sql_truncate
  sql_initcap sql_json_value sql_left sql_listagg sql_lpad sql_regexp_replace sql_right sql_rpad sql_similar_to sql_split_index sql_split_part
  sql_str_to_map)

varpulis_extensions(functions aggregate NAMES
  avg collect count count_distinct count_if ema first lag last lead max median min mode p95 p99 percentile rank regr_intercept regr_slope stddev sum variance
  sql_array_agg sql_avg sql_count_distinct sql_first_value sql_last_value sql_max sql_min sql_sum
  sql_avg_distinct sql_max_by sql_min_by sql_packed_percentile sql_packed_regr_intercept sql_packed_regr_slope sql_stddev_pop sql_sum_distinct
  sql_exact_sum sql_exact_sum_distinct sql_var_pop)
