#pragma once
// Finds the values of options in SQL text without parsing it, so that secrets are also found in comments and after errors.
#include <string_view>
#include <vector>

namespace varpulis::sql {

/// The value is the bytes [begin, end) of the text, without quotes.
struct NamedValue {
  std::string_view name;
  std::size_t begin = 0, end = 0;
};

/// Each `'name' = 'value'`, in order.
[[nodiscard]] std::vector<NamedValue> option_values(std::string_view sql);
/// Each `name="value"` of a JAAS login configuration, in order. It may still have the doubled quotes of a SQL string.
[[nodiscard]] std::vector<NamedValue> login_values(std::string_view configuration);

}  // namespace varpulis::sql
