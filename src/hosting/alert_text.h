#pragma once
// From what is known of an alert to the texts that are stored.
#include <optional>
#include <string>
#include <vector>

#include "catalog/alert.h"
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
};

/// The members `pattern`, `within_ms` and `steps` of a match. `described` is what its operator says of itself.
[[nodiscard]] std::string pattern_members(const catalog::PatternDescription& pattern, std::string_view described);

/// `pattern`: those of its match. `key_field`: by which its stream is partitioned, where it has none; may be empty.
[[nodiscard]] Alert alert_of(const Finding& finding, std::string_view pattern, std::string_view key_field);

}  // namespace varpulis::hosting
