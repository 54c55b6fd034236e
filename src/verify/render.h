#pragma once
#include "base/json_writer.h"
#include "verify/verification.h"

namespace varpulis::verify {

/// Both list up to `listed_max` alerts and as many senders.
[[nodiscard]] std::string render_text(const Verification& found, std::size_t listed_max);
[[nodiscard]] JsonObject render_json(const Verification& found, std::size_t listed_max);

}  // namespace varpulis::verify
