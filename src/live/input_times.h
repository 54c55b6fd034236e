#pragma once
// How far the own input of an independent task has advanced event time. Peer marks and idle time do not count.
#include <map>
#include <string>
#include <tuple>

#include "data/batch.h"

namespace varpulis::live {

/// Nanoseconds since 1970, by event type. The empty name stands for all types that the program does not read.
using TypeTimes = std::map<std::string, std::int64_t>;
void raise_time(TypeTimes& times, const std::string& type, std::int64_t time);

/// A task's clock guard trusts a fast clock if it sees no other, so the times without such clocks are kept too.
struct InputTimes {
  TypeTimes trusted = {};   // of all events but outliers
  TypeTimes punctual = {};  // of those that were not ahead of the wall clock
  std::int64_t lead = 0;    // recent events that were ahead, minus punctual ones

  struct Clocks {
    EventTime engine;  // before the epoch
    EventTime punctual_max;
  };
  void observe(const data::Epoch& epoch, const Clocks& clocks);

  /// Lines that begin with a tab; empty before the first event.
  [[nodiscard]] std::string save() const;
  /// Ignores a line that is not from save().
  void load(std::string_view line);

  static auto wire_members(auto& of) { return std::tie(of.trusted, of.punctual, of.lead); }
};

}  // namespace varpulis::live
