#pragma once
// For tests: the times that the events of an input get, and what the reader says of it.
#include "formats/testing/read_all.h"

namespace varpulis::codec::testing {

struct FoundIn {
  std::vector<std::string> times;  // as RFC 3339 has them
  std::string said;                // all findings, a line each
  ReadCounts counts;
};

inline FoundIn found_in(EventReader& reader, std::size_t positions_max = 1024) {
  FoundIn found;
  for (const std::string& event : read_events(reader, positions_max))
    found.times.push_back(format_time(EventTime{std::stoll(event.substr(event.find(" @") + 2))}));
  for (const Finding& finding : reader.findings()) found.said += finding.text + '\n';
  found.counts = reader.counts();
  return found;
}

/// The same must come out however the input is cut into chunks and epochs.
inline FoundIn found_in(ReaderOptions options) {
  FoundIn whole = found_in(*open_reader(options).value());
  options.chunk_bytes = 7;
  const FoundIn in_pieces = found_in(*open_reader(options).value(), 2);
  if (in_pieces.times != whole.times || in_pieces.said != whole.said)
    whole.times.emplace_back("another result in small chunks: " + in_pieces.said);
  return whole;
}

/// Of a file of this name.
inline ReaderOptions file_options(std::string name, std::string text) {
  ReaderOptions options = text_options(std::move(text));
  options.path = std::move(name);
  options.now = parse_time("2026-08-01T00:00:00Z");
  return options;
}

}  // namespace varpulis::codec::testing
