#pragma once
// What a `.coverage` operator declares. engine/rule_coverage.h compares it with the operator's counters.
#include <cstdint>
#include <string>
#include <vector>

namespace varpulis::catalog {

/// A field, or a list. The outermost list needs all of its parts, its lists any of theirs, and so on alternately.
struct FieldNeed {
  std::string field;
  std::vector<FieldNeed> parts;
};

struct RuleNeeds {
  struct Entry {
    std::vector<std::string> rules;
    FieldNeed fields;
    std::int64_t input = 1, inputs_needed = 1;  // of a correlation
  };
  std::string log_source;
  std::vector<Entry> entries;
  bool is_grouping = false;  // the events have already matched, so their absence is not a fault
  std::string mapping;       // the built-in mapping for these events, which is switched off
};

/// The counter of the events without a value. That of the others has the name of the field.
[[nodiscard]] inline std::string absence_counter(const std::string& field) { return "without " + field; }

}  // namespace varpulis::catalog
