#pragma once
// What a client gives with its events, so that they count once when it has to send them again.
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace varpulis::codec {
struct ScannedLines;
}

namespace varpulis::live {

/// The texts are the caller's.
struct RequestKeys {
  /// A program remembers so many keys of clients' requests, as many internal keys, and as many ids of events.
  static constexpr std::size_t remembered = 100'000;

  /// Starts the key that a node assigns to a request in order to retry it. No HTTP header can contain a line feed.
  static constexpr std::string_view internal_prefix = "\ninternal ";

  /// In the text of an event, what follows this character is not compared with an earlier attempt: the members beside `fields`, which
  /// may differ between attempts.
  static constexpr char content_end = '\n';

  struct EventId {
    std::size_t event = 0;  // its place in the request
    std::string_view id;
  };

  std::string_view request = {};     // of the request as a whole; empty: it has none
  std::vector<EventId> events = {};  // ascending
  /// Not a key, but it refers to the places of the events too. Null, for example after forwarding: they are scanned again.
  std::shared_ptr<const codec::ScannedLines> scanned = nullptr;

  [[nodiscard]] bool empty() const { return request.empty() && events.empty(); }
};

}  // namespace varpulis::live
