#pragma once
// The validated `correlation` section of a document.
#include <string>
#include <vector>

#include "sigma/document.h"

namespace varpulis::sigma {

inline constexpr std::size_t correlation_parts_max = 32;  // rules, and fields

struct Correlation {
  enum class Type { event_count, value_count, value_sum, value_avg, value_percentile, temporal, temporal_ordered };
  Type type = Type::event_count;
  Strings group_by;
  std::vector<Strings>
      input_fields;      // for each rule, with aliases resolved: the grouping fields, then the measured ones
  std::string timespan;  // a VPL duration
  Strings bounds;        // such as ">= 3"; all must hold
  std::string percentile = "50";
  bool has_upper_bound = false;  // further events could still violate the condition

  [[nodiscard]] bool is_temporal() const { return type == Type::temporal || type == Type::temporal_ordered; }
};

[[nodiscard]] Result<Correlation> read_correlation(const Document& document);

}  // namespace varpulis::sigma
