#pragma once
// A Kafka `topic` that starts with `^` is a regular expression, as in librdkafka. No topic name has that character.
#include <string_view>

namespace varpulis::client {

[[nodiscard]] constexpr bool is_topic_pattern(std::string_view topic) { return topic.starts_with('^'); }

/// Kafka's own logs, which no pattern selects.
[[nodiscard]] constexpr bool is_internal_topic(std::string_view name) {
  return name == "__consumer_offsets" || name == "__transaction_state" || name == "__share_group_state";
}

}  // namespace varpulis::client
