#pragma once
// The filter of an AlertQuery, which searches and histograms share.
#include <string>
#include <string_view>

#include "alerts/alert_records.h"

namespace varpulis::alerts {

/// Over `alerts` and `states`. The parameters are the tenant, the range of numbers (neither included), and the query's
/// from, until, program, rule, key, searched_value(), states, severities and group.
inline constexpr std::string_view filter_condition =
    "tenant = ?1 AND number > ?2 AND number < ?3 AND alerts.time BETWEEN ?4 AND ?5 AND ?6 IN ('', program) "
    "AND ?7 IN ('', rule) AND ?8 IN ('', key) AND (?9 = '' OR instr(words, ?9)) AND ?10 >> state & 1 "
    "AND ?11 >> severity & 1 AND (?12 = '' OR grp = (SELECT id FROM alert_groups WHERE name = ?12))";

[[nodiscard]] inline std::string searched_value(const AlertQuery& query) {
  std::string value = query.value;
  for (char& c : value) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return value;
}

/// What the condition leaves to check. `values` as in hosting::Alert. The name of a field alone finds nothing.
[[nodiscard]] inline bool has_value(std::string_view values, const std::string& wanted) {
  if (values.find("\n" + wanted + "\n") != std::string_view::npos) return true;
  for (std::size_t at = values.find(wanted); at != std::string_view::npos; at = values.find(wanted, at + 1)) {
    if (at > values.find('=', values.rfind('\n', at))) return true;
  }
  return false;
}

}  // namespace varpulis::alerts
