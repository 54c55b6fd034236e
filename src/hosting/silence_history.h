#pragma once
// Which silences applied to which events of a pipeline, so that recovery repeats the original decisions.
//
// Each change is a journal entry, and checkpoints contain the periods that recovery can still need. Like a change to
// the dead letters, the entry is a receipt with a reserved sink mark, which earlier releases skip.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "journal/program_journal.h"
#include "state/snapshot.h"

namespace varpulis::hosting {

/// Used on the pipeline's thread. Positions are those of the engine.
class SilenceHistory {
 public:
  struct Selector {
    std::string rule, key;  // an empty key matches all

    friend bool operator==(const Selector&, const Selector&) = default;
  };
  using Selectors = std::vector<Selector>;

  /// `journal` outlives this. Null: nothing is recorded, and the current silences always apply.
  explicit SilenceHistory(journal::ProgramJournal* journal) : journal_(journal) {}

  /// For a checkpoint. Empty if nothing has been recorded.
  [[nodiscard]] std::string save() const;
  [[nodiscard]] Result<void> load(std::string_view bytes);
  /// Adds the changes after the checkpoint, which resumes from `first_entry`.
  [[nodiscard]] Result<void> recover(std::uint64_t first_entry);

  /// Sets the silences that are active now. They apply after the next advance().
  void set_current(Selectors current);
  /// Recovery is over, and the current silences apply from this position on. A full journal postpones the change.
  [[nodiscard]] Result<void> advance(std::uint64_t position);
  /// Until the first call nothing is recorded, so that pipelines without alerts write no entries.
  [[nodiscard]] Result<void> begin_recording();
  /// Waits until all changes are durable.
  [[nodiscard]] Result<void> sync();

  /// False: no position has a silence.
  [[nodiscard]] bool has_silences() const;
  [[nodiscard]] bool is_silenced(std::uint64_t position, std::string_view rule, std::string_view key) const;

 private:
  /// Skips a period that is not newer than the change `known`.
  [[nodiscard]] Result<void> load_period(state::SnapshotReader& from, std::uint64_t known);
  void begin_period(std::uint64_t position, Selectors selectors);
  [[nodiscard]] Result<void> record(std::uint64_t position);

  journal::ProgramJournal* const journal_;
  Selectors current_;
  std::map<std::uint64_t, Selectors> periods_;  // by their first position; the first one also covers all before it
  std::uint64_t serial_ = 0;                    // counts the recorded changes
  std::uint64_t unsynced_entry_ = 0;            // 0: none
  bool is_current_recorded_ = false;
};

}  // namespace varpulis::hosting
