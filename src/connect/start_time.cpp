#include "connect/start_time.h"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "data/text.h"

namespace varpulis::connect {
namespace {

std::optional<EventTime> start_time_of(const data::Value& value, std::int64_t now) {
  switch (value.kind()) {
    case data::Kind::timestamp: return value.as_time();
    case data::Kind::text: return parse_time(value.as_text());
    case data::Kind::duration:
      return EventTime{now - static_cast<std::int64_t>(std::min(value.as_duration(), static_cast<std::uint64_t>(now)))};
    default: return std::nullopt;
  }
}

}  // namespace

Result<void> resolve_start_times(std::vector<catalog::ConnectorSettings>& subscriptions) {
  const std::int64_t now = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
  for (catalog::ConnectorSettings& subscription : subscriptions) {
    for (auto& [name, value] : subscription.parameters) {
      if (name != start_time_parameter.name) continue;
      const std::optional<EventTime> time = start_time_of(value, now);
      if (!time)
        return Error(ErrorCode::invalid_argument,
                     fmt::format("connector {}: invalid `start_time` \"{}\". Hint: write a timestamp such as "
                                 "\"2026-03-01T00:00:00Z\", or a duration without quotes such as 7d",
                                 subscription.connector, data::display(value)));
      // Kafka gives negative times a special meaning, and JetStream ignores 0.
      value = data::Value::integer(std::max<std::int64_t>(time->ns / ns_per_ms, 1));
    }
  }
  return {};
}

}  // namespace varpulis::connect
