#pragma once
// For fuzzing: whatever the input, its events and bad records do not depend on how it is cut into chunks and epochs.
#include "base/assert.h"
#include "formats/testing/read_all.h"
#include "input/ordering.h"

namespace varpulis::codec::testing {

inline void check_any_chunks(std::string text, const FormatDescriptor* format, bool is_multiline = false,
                             bool detects_layouts = false) {
  const auto read = [&](std::size_t chunk_bytes, std::size_t positions_max) {
    ReaderOptions options = text_options(text);
    options.path = "fuzz";
    options.format = format;
    options.decode.is_multiline = is_multiline;
    options.decode.detects_layouts = options.decode.reads_sigma_events = detects_layouts;
    options.chunk_bytes = chunk_bytes;
    options.decode.limits.line_bytes_max = 4096;
    BadRecordLog log;
    options.bad_records = &log;
    const auto reader = open_reader(options);
    std::string error = reader ? "" : reader.error().message();
    std::vector<std::string> events;
    if (reader) events = read_events(**reader, positions_max, &error);
    events.push_back(error);
    events.insert(events.end(), log.lines.begin(), log.lines.end());
    return events;
  };
  const auto expected = read(Input::chunk_bytes_default, 1024);
  VARPULIS_ASSERT(read(1 + text.size() % 31, 3) == expected);
  // What is scanned first and decoded later gives as many events.
  ReaderOptions options = text_options(text);
  options.path = "fuzz";
  options.format = format;
  options.decode.is_multiline = is_multiline;
  options.decode.detects_layouts = options.decode.reads_sigma_events = detects_layouts;
  auto plain = open_reader(options);
  auto ordered = open_ordered_reader(options);
  // The ordered reader scans when it opens, so it may fail earlier than the plain one.
  const auto count_events = [](const Result<std::unique_ptr<EventReader>>& reader) -> std::optional<std::size_t> {
    if (!reader) return std::nullopt;
    std::string error;
    const std::size_t count = read_events(**reader, 100, &error).size();
    return error.empty() ? std::optional(count) : std::nullopt;
  };
  VARPULIS_ASSERT(count_events(plain) == count_events(ordered));
}

}  // namespace varpulis::codec::testing
