#pragma once
#include <optional>

#include "catalog/state_conversion.h"

namespace varpulis::plan {

/// Whether an operator with this key can load the stored part as it is.
[[nodiscard]] bool state_covers(const state::BlobName& stored, const std::string& key);
/// None: the stored part needs no conversion, or allows none.
[[nodiscard]] std::optional<catalog::StateConversion> conversion_of(const state::BlobName& stored,
                                                                    const catalog::OperatorSpec& spec);

}  // namespace varpulis::plan
