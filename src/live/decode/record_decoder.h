#pragma once
#include "live/decode/input_clocks.h"
#include "live/decode/record_origins.h"
#include "live/record_isolation.h"

namespace varpulis::live {

/// Decodes records into the columns of an epoch, and reports what they were.
class RecordDecoder {
 public:
  /// All arguments outlive it.
  RecordDecoder(const IntakeOptions& options, std::size_t inputs, InputClocks& clocks, RecordOrigins& origins,
                RecordIsolation& isolation)
      : options_(options), clocks_(clocks), origins_(origins), isolation_(isolation), bad_records_(inputs) {}
  void configure(const plan::Plan& plan);

  /// Where the events go.
  struct Target {
    data::EpochBuilder& builder;
    std::size_t positions_max = 0;
  };
  /// Decodes from the first run of a batch that has bypassed the merge. The batch may be empty.
  [[nodiscard]] Result<void> decode(RecordBatch& batch, const Target& target);
  /// Decodes at most `count` records of the first run, which the entry `released_by` has released from the merge.
  /// Returns how many it consumed, which may be none.
  [[nodiscard]] Result<std::size_t> decode_merged(RecordBatch& batch, std::size_t count, std::uint64_t released_by,
                                                  const Target& target);
  /// One time for each record, or TimeScanner::no_event. `previous`: the time before the batch in its split.
  [[nodiscard]] std::vector<std::int64_t> read_times(const RecordBatch& batch, std::optional<std::int64_t> previous);

  struct ReaderLimits {
    const InputSpec* route = nullptr;
    data::WatermarkLimits limits;
  };
  /// Set if the last record had the watermark limits of a reader.
  [[nodiscard]] std::optional<ReaderLimits>& reader_limits() { return reader_limits_; }

  /// Whether RecordText::messages are needed.
  [[nodiscard]] bool needs_messages() const { return notes_origins_ || options_.input.bad_records != nullptr; }
  /// Clears the following lists.
  void begin_epoch();
  [[nodiscard]] std::span<const SourceRun> source_runs() const { return source_runs_; }
  [[nodiscard]] std::span<const SourceOutlier> outliers() const { return outliers_; }
  [[nodiscard]] RequestProgress& requests() { return requests_; }

  [[nodiscard]] std::uint64_t bad_records(const InputSpec& input) const { return bad_records_[input.index]; }
  /// The journaled record that caused the last error. Every start meets it again.
  [[nodiscard]] const std::optional<JournalRecord>& refused() const { return refused_; }

 private:
  [[nodiscard]] bool is_read_by_line(const RecordBatch& batch) const;
  void skip_known_history(RecordBatch& batch) const;
  [[nodiscard]] Result<std::size_t> consume(RecordBatch& batch, std::size_t bytes, const Target& target,
                                            std::optional<std::uint64_t> released_by = std::nullopt);
  [[nodiscard]] std::size_t skip_record(const RecordRun& run);
  [[nodiscard]] std::size_t decode_guarded(const RecordBatch& batch, RecordRun run, const Target& target);
  [[nodiscard]] std::size_t decode_lines(const RecordBatch& batch, const RecordRun& run, const Target& target);
  void note_source_run(const InputSpec* input, std::uint64_t first, std::uint64_t count);
  void note_request(RecordBatch& batch, RequestPart part);

  const IntakeOptions& options_;
  InputClocks& clocks_;
  RecordOrigins& origins_;
  RecordIsolation& isolation_;
  bool notes_origins_ = false;  // of all events, because any may be late

  std::vector<SourceRun> source_runs_;
  std::vector<SourceOutlier> outliers_;
  RequestProgress requests_;
  std::vector<std::uint64_t> bad_records_;  // by input
  std::optional<JournalRecord> refused_;
  std::optional<ReaderLimits> reader_limits_;
};

}  // namespace varpulis::live
