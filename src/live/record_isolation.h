#pragma once
#include "live/intake_options.h"

namespace varpulis::live {

/// Finds and skips a record that crashes the pipeline (stop_notes.h).
class RecordIsolation {
 public:
  explicit RecordIsolation(const IntakeOptions& options)
      : skipped_(options.left_out),
        suspected_from_(options.alone_from),
        suspected_to_(options.alone_to),
        taking_(options.taking == nullptr ? own_taking_ : *options.taking) {}

  [[nodiscard]] bool is_active() const { return suspected_to_ > 0 || !skipped_.empty(); }
  /// Whether each record of this entry needs an epoch of its own.
  [[nodiscard]] bool isolates(std::uint64_t entry) const;
  [[nodiscard]] bool skips(const JournalRecord& record) const;

  /// The bytes of the `left_out_entry` that precedes this entry in a recording. Empty: it needs none.
  [[nodiscard]] std::string encode_skipped(std::uint64_t entry) const;
  void add_skipped(std::uint64_t entry, std::string_view encoded);

  void begin_epoch() { taking_.first = 0; }
  /// Call this before the record is decoded.
  void note(const JournalRecord& record, bool is_alone);

 private:
  std::vector<JournalRecord> skipped_;
  std::uint64_t suspected_from_, suspected_to_;
  Taking own_taking_;
  Taking& taking_;
};

}  // namespace varpulis::live
