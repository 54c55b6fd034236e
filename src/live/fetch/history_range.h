#pragma once
// Makes sources end at given offsets, for a backfill that reads up to where its pipeline is (docs/adr/0071).
#include <memory>
#include <optional>

#include "base/mutex.h"
#include "base/time.h"
#include "catalog/source.h"
#include "live/input_spec.h"

namespace varpulis::live {

/// Where the splits end.
struct HistoryBounds {
  SourceOffsets offsets;
  /// Other splits end before their first message with a later broker time. None: they are not read.
  std::optional<EventTime> time = std::nullopt;
};

/// What the sources have revealed of the messages before their start.
struct OlderMessages {
  bool exist = false;
  /// The broker has deleted messages that may have been in the range, up to this broker time.
  EventTime deleted_until = EventTime::min();
};

class HistoryRange {
 public:
  /// Applies to the sources that start afterwards.
  void set_bounds(HistoryBounds bounds);
  /// Returns a source that ends at the bounds. This range outlives it.
  [[nodiscard]] std::unique_ptr<catalog::Source> limit(const InputSpec& input, std::unique_ptr<catalog::Source> source);

  /// Whether a split was not read because the current bounds lack it.
  [[nodiscard]] bool has_omitted_split() const;
  [[nodiscard]] OlderMessages older_messages() const;

 private:
  class BoundedSource;

  HistoryBounds bounds_;
  mutable Mutex mutex_;
  bool has_omitted_split_ VARPULIS_GUARDED_BY(mutex_) = false, has_older_ VARPULIS_GUARDED_BY(mutex_) = false;
  /// The splits with deleted messages, by connector and part, and the broker time of the first message that remains.
  std::map<SourceOffsets::key_type, std::optional<EventTime>> truncated_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::live
