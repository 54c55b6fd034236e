#pragma once
// How a source describes its splits, so that a pipeline can merge them by event time.
#include <cstdint>
#include <string_view>

namespace varpulis::catalog {

enum class SplitState : std::uint8_t {
  caught_up,    // the last read reached its end
  behind,       // it has unread messages, or that is unknown
  unreachable,  // this split alone; SourcePort::set_connected() covers the whole source
  closed,       // it has ended or was removed
};

/// A split is an ordered part of a source: a partition, shard, table or file. A batch belongs to the split named by its
/// SourcePlace::part. A source without rounds is one split with the empty name, which is caught up by default.
///
/// Calls take effect in order with SourcePort::take(). They do not block, and repeating a state is cheap.
class SplitPort {
 public:
  SplitPort() = default;
  SplitPort(const SplitPort&) = delete;
  SplitPort& operator=(const SplitPort&) = delete;
  virtual ~SplitPort() = default;

  /// Called from Source::start() by a source that polls in rounds. The pipeline waits for its first survey.
  virtual void expect_rounds() {}
  /// The batches of one round are merged with each other, so a round must not sleep after its first batch. Rounds begin
  /// several times a second, even if nothing is due.
  ///
  /// True: this round is a survey, because earlier states are stale after a start, an outage or a stall. It must report
  /// every split: as caught up only on a response to a request of this round, otherwise as behind.
  [[nodiscard]] virtual bool begin_round() { return false; }
  /// An incomplete survey is requested again.
  virtual void end_round(bool /*is_complete*/) {}

  /// Announce all splits that are found together before taking messages from any of them. After that, report the state
  /// after every read, including an empty one.
  virtual void set_state(std::string_view /*split*/, SplitState /*state*/) {}
  /// Ask before each read. True: the split is too far ahead, so skip it and ask again within milliseconds. It then
  /// counts as behind until the next set_state().
  [[nodiscard]] virtual bool is_paused(std::string_view /*split*/) { return false; }
  /// Assigns the following batches to this split, for a source whose splits share one offset.
  virtual void select(std::string_view /*split*/) {}
};

}  // namespace varpulis::catalog
