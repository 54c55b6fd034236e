#pragma once
// Recognizes the retained messages that an MQTT broker repeats for each subscription.
#include <unordered_map>

#include "catalog/source.h"

namespace varpulis::connect {

/// A broker clears the retain flag of the messages that it forwards live, so any of them may return as retained. This
/// keeps two hashes per topic: of its last payload, and of the last one that came with the flag.
class RetainedMessages {
 public:
  /// Live messages may fill half, so that one-off topics leave room for those with retained messages.
  static constexpr std::size_t topics_max = 100'000;

  void restore(const std::vector<catalog::SourcePlace>& places);
  /// Records a message. False: it is a retained copy of one that was recorded before.
  /// `may_be_missed`: the broker would not have queued the original, so a return to an earlier value counts as new.
  [[nodiscard]] bool admit(std::string_view topic, std::string_view payload, bool is_retained, bool may_be_missed);
  [[nodiscard]] bool is_full() const { return topics_.size() >= topics_max; }
  /// The offset to store for the changes since the last call. Empty: there are none.
  [[nodiscard]] catalog::SourcePlace take_changes();

 private:
  struct Hashes {
    std::uint32_t last = 0, retained = 0;
    bool is_changed = false;
  };

  std::unordered_map<std::uint64_t, Hashes> topics_;  // by the hash of their name
  std::vector<std::uint64_t> changed_;
  // The offsets form a log: part 0 is a snapshot, and the following parts of its generation are changes.
  std::uint64_t generation_ = 0;
  std::size_t next_part_ = 0, logged_topics_ = 0;
};

}  // namespace varpulis::connect
