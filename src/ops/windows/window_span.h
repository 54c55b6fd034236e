#pragma once
// `window_start` and `window_end`: when the window began and ended that an event comes from. They go along with the events of a window as
// columns that are in no event's order of fields: only an expression that names them sees them.
#include <array>
#include <string_view>

#include "catalog/evaluation.h"
#include "data/batch.h"

namespace varpulis::ops {

/// By row; null where the program does not read it.
struct WindowSpan {
  data::ColumnPtr start, end;
  explicit operator bool() const { return start != nullptr; }
};

inline constexpr std::array<std::string_view, 2> window_span_names = {"window_start", "window_end"};

[[nodiscard]] inline bool reads_window_span(const catalog::FieldUse& use) {
  return use.fields.contains(window_span_names[0]) || use.fields.contains(window_span_names[1]);
}

/// A column of times.
[[nodiscard]] data::ColumnPtr time_column(data::Buffer<std::int64_t> times);
/// The same events with the span. A field of the events that has one of the names stays what it is.
[[nodiscard]] data::BatchPtr with_window_span(data::BatchPtr events, const WindowSpan& span);
/// What with_window_span() gave to some rows of a batch; null where it did not.
[[nodiscard]] WindowSpan window_span_of(const data::Batch& events, const std::uint32_t* rows, std::size_t count);

}  // namespace varpulis::ops
