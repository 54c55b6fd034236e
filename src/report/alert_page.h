#pragma once
// The page about what a run found, for people on duty: `--html`.
#include <map>
#include <string>
#include <vector>

#include "report/alert_log.h"
#include "report/collector.h"

namespace varpulis::report {

/// A run of a pattern that became no match.
struct NearMiss {
  catalog::MatchRecord run;      // what it took; its id is empty
  std::string reached;           // "FailedPassword as first"
  std::vector<std::string> why;  // what ended it, what it waited for, what it did not take: a line each
};

/// What kept a rule from matching, or from matching more often.
struct WhyNot {
  std::string stream;
  std::vector<NearMiss> runs;         // the nearest first
  std::string others;                 // what became of further ones
  std::vector<std::string> changes;   // each continues "would have matched"; the nearest first
  std::vector<std::string> findings;  // names that no event has, events that stayed before the pattern
};

struct AlertPageFacts {
  std::string title;                     // that the user gave; empty: none
  std::string program_name;
  std::vector<std::string> inputs;       // as the user named them
  std::uint64_t events = 0;
  std::string failure;                   // why the run ended early; empty: it did not
  std::vector<WhyNot> why_not;
  std::string why_not_note;  // why near misses were not looked for, or not in all rules; empty: they were
  std::map<std::string, std::vector<std::string>> stop_reasons;  // by match, with the values: "count(again) >= 2: 1 is 1 below 2"
};

/// The key in `stop_reasons` of a match that has no id because events were left out: by its first and last position.
[[nodiscard]] std::string outline_key(std::string_view stream, std::uint64_t first, std::uint64_t last);

/// Well-formed XML and HTML, nothing loaded from anywhere. Alerts first, then what was held back, what nearly matched, other outputs, and charts.
[[nodiscard]] std::string alert_page(const AlertPageFacts& facts, const AlertLog& found, const Collector& collector, const AddedFields& added);

[[nodiscard]] std::string_view alert_page_style();

}  // namespace varpulis::report
