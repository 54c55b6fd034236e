#pragma once
// Finds the message behind a bad record or a late event. Nothing is noted per message: its batch is searched again.
#include "live/decode/message_types.h"
#include "live/decode/record_batch.h"
#include "live/intake_options.h"

namespace varpulis::live {

/// As the sink of bad records, it adds their origins and passes them on to `IntakeOptions::input.bad_records`.
class RecordOrigins final : public codec::BadRecords {
 public:
  /// Both outlive it.
  RecordOrigins(const IntakeOptions& options, MessageTypes& types) : options_(options), types_(types) {}

  /// Bad records are in the first run of this batch. `released_by`: the entry that released it from the merge.
  void set_current(RecordBatch* batch, std::optional<std::uint64_t> released_by) {
    current_ = batch;
    released_by_ = released_by;
  }
  void add(const codec::BadRecord& record) override;

  /// The lines of `run` have become `count` events from the position `first` on.
  void note_events(const RecordBatch& batch, const RecordRun& run, std::uint64_t first, std::uint64_t count) {
    events_.push_back({.text = batch.text(), .input = run.input, .lines = run.text, .first = first, .count = count});
  }
  void forget_events() { events_.clear(); }
  /// Members of a JSON object. Empty: the event came from the API, or was not noted.
  [[nodiscard]] std::string origin_at(std::uint64_t position);

 private:
  struct Events {
    std::shared_ptr<const RecordText> text;
    const InputSpec* input = nullptr;
    std::string_view lines;
    std::uint64_t first = 0, count = 0;
  };

  [[nodiscard]] codec::LetterOrigin letter_origin(std::string_view record) const;
  [[nodiscard]] std::string origin_of(const RecordText& text, const InputSpec* input, std::string_view record,
                                      OriginSearch& search);

  const IntakeOptions& options_;
  MessageTypes& types_;
  RecordBatch* current_ = nullptr;
  std::optional<std::uint64_t> released_by_;
  std::vector<Events> events_;
  OriginSearch search_;
};

}  // namespace varpulis::live
