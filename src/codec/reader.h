#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "codec/bad_record.h"
#include "data/epoch_builder.h"

namespace varpulis::codec {

/// How far an input was read: enough to find the place again in a later run.
struct InputPlace {
  std::string front;         // what the input begins with
  std::uint64_t events = 0;  // taken from it
  std::uint64_t bytes = 0;   // in which they are; 0: unknown, and they are the first ones in arrival order
  std::string verdict;       // what was judged by the first of them, for the next run; release 0.1 stored none
};

/// What a reader found of the inputs of an earlier run.
struct Resumption {
  std::uint64_t passed_over = 0;          // events that the earlier run had taken
  std::vector<std::string> other_inputs;  // names of those that it did not know: all their events are taken
  bool comes_again = false;               // all that came since, whatever the inputs begin with
};

/// Events of one or several inputs, in the order in which they are to be processed.
class EventReader {
 public:
  virtual ~EventReader() = default;
  /// Adds events to `builder` until it holds `positions_max` positions or is full. Returns early, with what is there, when a live input
  /// pauses. False: the input has ended, and nothing was added. An error ends the input; what was added before it counts.
  [[nodiscard]] virtual Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) = 0;
  [[nodiscard]] virtual ReadCounts counts() const = 0;
  /// What there is to say about the input so far: of each topic the first case.
  [[nodiscard]] virtual std::vector<Finding> findings() const = 0;
  /// How far each input was read. Goes with the events given out so far.
  [[nodiscard]] virtual std::vector<InputPlace> places() const = 0;
  /// `begin`, places of before the first read(), with what is known of the inputs by now.
  [[nodiscard]] virtual std::vector<InputPlace> described(std::vector<InputPlace> begin) const;
  /// To be called before read(), until it is true: passes over what was taken from inputs that begin like those of `places`. False: a live
  /// input pauses before that is done. An input that has events, but fewer than were taken from it, is an error.
  [[nodiscard]] virtual Result<bool> resume(const std::vector<InputPlace>& places, Resumption& resumption) = 0;
  /// The clock has moved on to this time while nothing came, and what follows from that is to follow again after a restart.
  /// False: that cannot be had now, and the clock stands still.
  [[nodiscard]] virtual Result<bool> note_tick(EventTime /*clock*/) { return true; }
  /// No later run will go on from before these places.
  [[nodiscard]] virtual Result<void> forget_before(const std::vector<InputPlace>& /*places*/) { return {}; }
  /// Whether a checkpoint is needed soon, so that there is room for what comes.
  [[nodiscard]] virtual bool needs_checkpoint() const { return false; }
  /// The share of the input that was read, 0 to 1, for progress bars; no result where it is not known.
  [[nodiscard]] virtual std::optional<double> progress() const { return std::nullopt; }
};

}  // namespace varpulis::codec
