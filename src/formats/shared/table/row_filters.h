#pragma once
#include <map>
#include <string>
#include <vector>

#include "data/value.h"

namespace varpulis::codec {

/// A comparison of a field with a constant, as the orders of the two that satisfy it.
struct FieldBound {
  std::string field;
  data::Value constant;
  bool accepts_less = false, accepts_equal = false, accepts_greater = false;
};

/// Conditions that a row must satisfy to have any effect on a program.
struct RowFilters {
  /// A row must satisfy all bounds of at least one alternative. Types that are not listed are not filtered.
  std::map<std::string, std::vector<std::vector<FieldBound>>> alternatives_by_type;
  /// The conditions consist only of these bounds, so the program reads no other field of a row that fails them.
  bool is_complete = true;
};

}  // namespace varpulis::codec
