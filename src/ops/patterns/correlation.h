#pragma once
#include "catalog/operator.h"

namespace varpulis::ops {

/// The key of a pattern without `.partition_by` whose later steps and negations all compare one field of the first
/// event, as in `Order as o -> NOT Payment where order == o.id`.
struct Correlation {
  std::uint32_t slot = 0;                    // of the first event's field
  std::vector<catalog::SourceField> fields;  // one for each event type
};

/// None if the pattern has no such key, or if events of different keys can affect each other's partial matches.
[[nodiscard]] std::optional<Correlation> correlation_of(const catalog::PatternDescription& pattern);

/// As catalog::OperatorSpec::carried(), for a pattern without `.partition_by`.
[[nodiscard]] std::optional<catalog::CarriedField> carried_correlation(const catalog::PatternDescription& pattern,
                                                                       std::string_view field);

}  // namespace varpulis::ops
