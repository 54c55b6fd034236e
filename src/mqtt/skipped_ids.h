#pragma once
// Messages that a broker has dropped, as far as packet identifiers show it.
//
// The protocol has no word for a queue that runs over. But mosquitto numbers the messages of a client one by one before it queues them, so each
// that it drops leaves a gap. Brokers may choose identifiers as they like: gaps count only where they have been seen to count up.
#include <cstdint>
#include <utility>

namespace varpulis::mqtt {

class SkippedIds {
 public:
  /// A queue is full before anything is dropped, and the shortest that is usual holds so many.
  static constexpr std::uint64_t run_min = 100;

  /// A new connection, which may begin with messages that came before.
  void begin() { last_ = 0; }
  /// The identifier of the next message with QoS 1 or 2.
  void see(std::uint16_t id);
  /// How many were skipped since the last call. Identifiers begin again after 65,535: of a longer gap this is the remainder.
  [[nodiscard]] std::uint64_t take() { return std::exchange(skipped_, 0); }
  [[nodiscard]] bool has_any() const { return skipped_ > 0; }

 private:
  std::uint16_t last_ = 0;  // 0: none yet
  std::uint64_t run_ = 0;   // identifiers up to the last one that followed each other
  bool counts_up_ = false, reuses_ = false;
  std::uint64_t skipped_ = 0;
};

}  // namespace varpulis::mqtt
