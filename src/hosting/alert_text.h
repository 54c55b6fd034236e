#pragma once
// From what is known of an alert to the texts that are stored.
#include <optional>
#include <string>
#include <vector>

#include "catalog/alert_lifecycle.h"
#include "catalog/match_record.h"
#include "hosting/alerts.h"
#include "hosting/event_text.h"

namespace varpulis::hosting {

/// A match or a row, with all that came of it in one epoch.
struct Finding {
  static constexpr std::size_t parts_max = 5;  // results, and messages; further ones are counted

  std::string stream;
  std::uint64_t root = 0;  // data::Rows::root of what stems from it
  EventTime time;
  std::shared_ptr<const catalog::MatchRecord> match = nullptr;  // null: it stems from none
  std::optional<ShownEvent> event = {};                         // of the input, where it stems from one
  std::vector<ShownEvent> results = {};
  std::vector<std::string> messages = {};
  std::vector<std::string> told = {};  // connectors
  std::uint64_t left_out = 0;          // results and messages
  catalog::SeverityLevel level = {};
  bool is_backfill = false;
  std::uint64_t position = 0;
  catalog::AlertLifecycle lifecycle = {};
  std::uint64_t raised = 0;                // orders the last `.alert` of each finding; 0: it has none
  std::vector<std::string> written = {};   // those of `told` that `.to` wrote to
  std::vector<std::string> trackers = {};  // as in Alert
  bool is_missed = false;                  // not stored as an alert, but silences and resolutions apply
  // Set at the end of the epoch.
  std::string rule = {}, key = {};
  bool is_silenced = false;
};

/// The members `pattern`, `within_ms` and `steps` of a match. `described` is what its operator says of itself.
[[nodiscard]] std::string pattern_members(const catalog::PatternDescription& pattern, std::string_view described);

/// The rule and key. `key_field` partitions the stream of a finding without a match; it may be empty.
[[nodiscard]] std::pair<std::string, std::string> rule_and_key(const Finding& finding,
                                                               const catalog::AlertLifecycle& given,
                                                               std::string_view key_field);

/// Without `details` and `values`, which take most of the time.
[[nodiscard]] Alert summarized_alert_of(const Finding& finding);
/// `pattern`: the pattern_members() of its match.
[[nodiscard]] Alert alert_of(const Finding& finding, std::string_view pattern);

}  // namespace varpulis::hosting
