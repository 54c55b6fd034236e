#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::live {

/// Describes a request that uploads history. It travels as RequestKeys::request, and is journaled with its events.
struct HistoryPart {
  enum class Kind : std::uint8_t {
    events,
    query,  // Taken::repeated is the number of events that the pipeline has
    end,
  };
  /// The single event of a `query` or an `end`, because the journal orders only requests with events.
  static constexpr std::string_view placeholder = "{}";

  Kind kind = Kind::events;
  std::uint64_t end = 0;  // the number of events in the history, up to and including this part
  bool sends_alerts = false;
  std::string upload = {};  // identifies the history

  /// Starts with a line feed, so no Idempotency-Key header can equal it.
  [[nodiscard]] std::string key() const;
  [[nodiscard]] static std::optional<HistoryPart> of(std::string_view key);
};

}  // namespace varpulis::live
