#pragma once
// What a validator has found out about JSON lines, so that the decoder does not scan them again. It is never stored.
#include <algorithm>
#include <memory>
#include <span>
#include <vector>

#include "formats/shared/text/value_span.h"

namespace varpulis::codec {

struct ScannedValue {
  std::uint32_t size;      // of a string: without its quotes. It has no escapes
  ValueSpan::Shape shape;  // of a number
};

/// Valid lines that differ from the line before them only in their scalars, each of which keeps its kind.
struct ScannedRun {
  std::size_t lines = 0, width = 0;
  const ScannedValue* values = nullptr;  // `width` for each line: all scalars except the event type, in order

  void skip(std::size_t count) {
    lines -= count;
    values += count * width;
  }
};

struct ScannedLines {
  struct Run {
    std::size_t first_line, lines, width, first_value;
  };
  std::vector<Run> runs;  // ascending
  data::Buffer<ScannedValue> values;

  /// The rest of the run that contains a line, counted from 0. Empty if there is none.
  [[nodiscard]] ScannedRun from(std::size_t line) const {
    const auto next = std::ranges::upper_bound(runs, line, {}, &Run::first_line);
    if (next == runs.begin()) return {};
    const Run& run = *std::prev(next);
    ScannedRun rest{.lines = run.lines, .width = run.width, .values = values.data() + run.first_value};
    rest.skip(std::min(line - run.first_line, run.lines));
    return rest;
  }
};

/// The next of these lines to be decoded.
struct ScanCursor {
  std::shared_ptr<const ScannedLines> scanned;
  std::size_t line = 0;
  const char* text = nullptr;  // of that line. The cursor does not apply to any other text
};

}  // namespace varpulis::codec
