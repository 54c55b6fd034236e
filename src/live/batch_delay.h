#pragma once
// Sinks that hold rows back to send them together are not late during that time.
#include <cstdint>

#include "base/time.h"
#include "catalog/lookup.h"

namespace varpulis::live {

/// In ns. Delays of a second or less, such as those of Kafka transactions, count as 0.
[[nodiscard]] inline std::int64_t batch_delay_of(const catalog::ConnectorSettings& settings) {
  // As in connect/s3_sink.cpp and connect/email_settings.h, on which this library does not depend.
  constexpr std::int64_t s3_delay = 60 * ns_per_s, default_email_delay = 10 * ns_per_s;
  if (settings.type == "s3") return s3_delay;
  if (settings.type != "email") return 0;
  const data::Value* const given = settings.find("gather");
  const bool is_given = given != nullptr && given->kind() == data::Kind::duration;
  return is_given ? static_cast<std::int64_t>(given->as_duration()) : default_email_delay;
}

}  // namespace varpulis::live
