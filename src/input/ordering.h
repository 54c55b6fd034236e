#pragma once
#include <functional>
#include <span>

#include "input/reader.h"

namespace varpulis::codec {

/// The earliest and the latest of some times.
struct TimeSpan {
  EventTime first = EventTime::max(), last = EventTime::min();
};

struct OrderingOptions {
  std::size_t memory_bytes_max = 256u << 20;  // of records in memory while sorting
  std::string temporary_directory = "/tmp";
  std::function<void(std::string_view)> note;  // told, once, that the input had to be sorted; may be null
  TimeSpan* span = nullptr;  // has the times of all events before the first is read; outlives the reader, or is null
  EventTime not_after = EventTime::max();  // a day ahead of the clock: later records are bad
};

/// One input in (time, arrival) order. Reads it twice: first only the times; input that is in order is then streamed, other input sorted.
/// Input that cannot be read twice is copied to a temporary file on the way. Bad records are reported once.
/// An input that runs backwards is turned round as a whole, see ReaderOptions::equal_times.
[[nodiscard]] Result<std::unique_ptr<EventReader>> open_ordered_reader(const ReaderOptions& options,
                                                                       const OrderingOptions& ordering = {});
/// Several inputs as one in (time, input, arrival) order, each sorted by itself.
[[nodiscard]] Result<std::unique_ptr<EventReader>> open_ordered_reader(std::span<const ReaderOptions> inputs,
                                                                       const OrderingOptions& ordering);

}  // namespace varpulis::codec
