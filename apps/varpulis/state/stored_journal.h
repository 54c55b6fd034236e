#pragma once
// What the journal below a --state-dir has for the program that goes on from there, and what it lacks.
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "journal/survey.h"
#include "live/message_batch.h"

namespace varpulis::app {

struct StoredJournal {
  /// Entries that should be there.
  struct Gap {
    std::uint64_t first = 0, last = 0;
    std::optional<std::int64_t> after, before;  // when messages came that are still there, ns since 1970
  };
  /// How far a part of a source was read: a file, a partition.
  struct Part {
    std::uint64_t messages = 0;        // in the journal
    std::optional<std::int64_t> last;  // when the last of them came
    std::string place;                 // in the source's words
  };
  std::string folder;  // `state/journal`
  bool is_there = false;
  journal::Survey survey;
  std::uint64_t entries = 0, messages = 0, given_up = 0;
  std::optional<std::int64_t> first, last;  // when they came
  bool has_checkpoint = false;
  std::uint64_t seen = 0;  // entry with which the newest checkpoint goes on; 0: it has seen none
  std::uint64_t entries_behind = 0, messages_behind = 0;
  std::vector<Gap> gaps;
  std::map<std::pair<std::string, std::string>, Part> parts;  // by connector and name

  /// A run refuses to go on.
  [[nodiscard]] bool is_broken() const { return !gaps.empty() || !survey.damage.empty(); }
  /// What that is, a sentence for each thing.
  [[nodiscard]] std::vector<std::string> losses() const;
};

/// Nothing: the folder never had one. Leaves all as it is.
[[nodiscard]] Result<std::optional<StoredJournal>> stored_journal(const std::string& folder);
/// For people.
[[nodiscard]] std::string journal_text(const StoredJournal& stored);

/// The beginning of a record, as far as it is found.
[[nodiscard]] std::string record_excerpt(const std::string& folder, std::uint64_t entry, std::uint64_t left);

}  // namespace varpulis::app
