#pragma once
#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "data/value.h"

namespace varpulis::codec {

/// A comparison of a field with a constant, as the orders of the two that satisfy it.
struct FieldBound {
  std::string field;
  data::Value constant;
  bool accepts_less = false, accepts_equal = false, accepts_greater = false;

  /// Whether the comparison is certainly false for this value, and causes no warning.
  [[nodiscard]] bool rejects_text(std::string_view text) const {
    return !accepts_less && !accepts_greater && constant.kind() == data::Kind::text &&
           constant.as_amount() == nullptr && text != constant.as_text();
  }
  [[nodiscard]] bool rejects_number(double value) const {
    constexpr double exact_max = 0x1p53;  // a smaller integer is the same number as a float
    if (!constant.is_number() || std::abs(value) >= exact_max) return false;
    const double limit = constant.as_double();
    return (value < limit && !accepts_less) || (value == limit && !accepts_equal) ||
           (value > limit && !accepts_greater);
  }
};

/// A bound on a field, or on a value nested in it.
struct MemberBound {
  FieldBound bound;
  std::vector<std::string> members = {};           // the path below the field
  std::vector<std::string> shadowing_fields = {};  // if a row has one of these, the program compares that instead

  [[nodiscard]] bool is_shadowed_by(std::string_view field) const {
    return std::ranges::find(shadowing_fields, field) != shadowing_fields.end();
  }
};

/// The conditions with which all streams of one event type begin. Of a row that fails a bound of every alternative,
/// the program reads only the position, the time and the fields that have a reader here.
struct FirstFilter {
  std::vector<std::vector<MemberBound>> alternatives;
  std::set<std::string, std::less<>> other_fields;  // read by other parts of the conditions, or for warnings

  [[nodiscard]] std::size_t reader_count(std::string_view field) const {
    std::size_t count = other_fields.count(field);
    for (const std::vector<MemberBound>& bounds : alternatives) {
      for (const MemberBound& member : bounds) {
        if (member.bound.field == field || member.is_shadowed_by(field)) ++count;
      }
    }
    return count;
  }
};

/// Conditions that a row must satisfy to have any effect on a program.
struct RowFilters {
  /// A row may be skipped unless it satisfies all bounds of one alternative. Types that are not listed are not filtered.
  std::map<std::string, std::vector<std::vector<FieldBound>>> alternatives_by_type;
  /// By type, for decoders that keep every row but build only some of its fields.
  std::map<std::string, FirstFilter> first_filters;
};

}  // namespace varpulis::codec
