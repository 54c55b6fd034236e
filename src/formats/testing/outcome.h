#pragma once
// For tests: everything that reading an input yields, and runs that resume from each other.
#include "formats/testing/read_all.h"
#include "input/ordering.h"

namespace varpulis::codec::testing {

struct Outcome {
  std::vector<std::string> events, bad;
  std::string said;  // all findings, a line each
  std::string error;
  ReadCounts counts;
  std::vector<InputPlace> places;

  [[nodiscard]] bool says(std::string_view text) const { return said.find(text) != std::string::npos; }
};

struct Reading {
  bool sorts = false;
  std::vector<InputPlace> from = {};
  std::size_t events_max = SIZE_MAX;
  data::Projection projection = data::Projection::all();
};

inline Outcome outcome_of(ReaderOptions options, const Reading& reading = {}) {
  Outcome outcome;
  BadRecordLog log;
  options.bad_records = &log;
  const Result<std::unique_ptr<EventReader>> reader =
      reading.sorts ? open_ordered_reader(options) : open_reader(options);
  Resumption resumption;
  Result<bool> more = !reader                ? Result<bool>(reader.error())
                      : reading.from.empty() ? Result<bool>(true)
                                             : (*reader)->resume(reading.from, resumption);
  data::EpochBuilder builder(reading.projection);
  while (more && *more && outcome.events.size() < reading.events_max) {
    more = (*reader)->read(builder, std::min<std::size_t>(reading.events_max - outcome.events.size(), 1024));
    append_events(builder.finish(), outcome.events);
  }
  if (!more) outcome.error = more.error().message();
  outcome.bad = log.lines;
  if (!reader) return outcome;
  for (const Finding& finding : (*reader)->findings())
    outcome.said += (finding.severity == Severity::note ? "note: " : "warning: ") + finding.text + '\n';
  outcome.counts = (*reader)->counts();
  outcome.places = (*reader)->places();
  return outcome;
}

/// An input of this file name, whose records are of type `T` unless they name another.
inline ReaderOptions input_named(std::string name, std::string text) {
  ReaderOptions options = text_options(std::move(text));
  options.path = std::move(name);
  options.decode.event_type = "T";
  return options;
}

/// The place that a release with verdicts of version 4 has stored after so many events of an input without times.
inline std::vector<InputPlace> released_place(const ReaderOptions& options, std::uint64_t events,
                                              std::string_view words = "5:found") {
  return {{.front = *options.text,
           .events = events,
           .bytes = options.text->size(),
           .verdict = fmt::format("4 \n{}\n", words)}};
}

}  // namespace varpulis::codec::testing
