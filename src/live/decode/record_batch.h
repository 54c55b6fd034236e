#pragma once
// What the decode stage makes of a journal entry: one line for each record, with the decoder that reads it.
#include <memory>
#include <vector>

#include "live/decode/open_records.h"
#include "live/history_part.h"
#include "live/input_spec.h"
#include "live/message_batch.h"
#include "live/read_report.h"

namespace varpulis::live {

struct MessageType;

/// The lines of a batch. Events refer to them, so they never change.
struct RecordText {
  RecordText(std::string text, std::shared_ptr<const std::string> parsed_records,
             std::shared_ptr<const MessageBatch> source);

  std::shared_ptr<const void> owner;
  std::string_view lines;                        // padded, as decoders require
  std::shared_ptr<const std::string> parsed;     // records that the lines refer to; null: none
  std::shared_ptr<const MessageBatch> messages;  // for the origins of records; null: they are not needed
};

/// Consecutive lines that are decoded alike.
struct RecordRun {
  const InputSpec* input = nullptr;  // null: unknown
  MessageType* type = nullptr;
  EventTime time;         // for events without a timestamp
  std::string_view text;  // the unread lines, in RecordText::lines
};

/// Collects the lines of a batch.
class RecordWriter {
 public:
  /// The text to which lines with these properties are appended.
  [[nodiscard]] std::string& lines_for(const InputSpec* input, MessageType& type, std::int64_t time) {
    if (runs_.empty() || runs_.back().type != &type || runs_.back().time.ns != time || runs_.back().input != input)
      begin_run(input, type, time, text_.size());
    return text_;
  }
  /// The lines from the offset `begin` on have these properties.
  void begin_run(const InputSpec* input, MessageType& type, std::int64_t time, std::size_t begin);
  [[nodiscard]] std::string& text() { return text_; }
  [[nodiscard]] std::string& parsed() { return parsed_; }

 private:
  friend class RecordBatch;
  std::vector<RecordRun> runs_;
  std::vector<std::size_t> begins_;
  std::string text_, parsed_;
};

/// How far RecordOrigins has searched the messages of a batch.
struct OriginSearch {
  std::shared_ptr<const MessageBatch> batch;
  MessageBatchView rest;
  catalog::SourceMessage message;
  std::string lines;      // of that message
  std::size_t begin = 0;  // their offset in RecordText::lines
};

class RecordBatch {
 public:
  struct Header {
    std::string connector = {}, part = {};
    const InputSpec* input = nullptr;  // of `connector`; null: unknown
    std::uint64_t entry = 0;           // in the journal; 0: it is not there
    EventTime arrival;
    bool has_legacy_rules = false, is_guarded = true, breaks_ties = false;  // as in MessageBatchView
    bool accepts_untimed_rows = false;                                      // likewise
    Activity activity = Activity::none;                                     // likewise
    std::shared_ptr<const OpenRecords> open_before = nullptr;               // before this entry; null: none
    std::optional<HistoryPart> history = std::nullopt;                      // none: live events
  };

  /// `messages`: as in RecordText.
  RecordBatch(Header properties, RecordWriter records, std::shared_ptr<const MessageBatch> messages = nullptr);

  [[nodiscard]] bool empty() const { return next_ == runs_.size(); }
  /// The runs with unread lines.
  [[nodiscard]] std::span<const RecordRun> runs() const { return std::span(runs_).subspan(next_); }
  /// Null if the batch never had a line.
  [[nodiscard]] const std::shared_ptr<const RecordText>& text() const { return text_; }
  /// Counts them only once.
  [[nodiscard]] std::uint64_t records_left() const;
  /// Of the unread lines and of all parsed records.
  [[nodiscard]] std::size_t bytes() const;

  /// Removes whole lines from the first run.
  void consume(std::size_t bytes);
  void skip(std::uint64_t records);
  /// Replaces references to parsed records by JSON.
  void render();
  /// Replaces the unread lines, and keeps the other properties.
  void set_records(RecordWriter records);

  Header header;
  std::vector<std::string> declared_types;  // of the `.from` clauses of its topics; only with an activity
  std::shared_ptr<SplitMeter> meter;
  OriginSearch search;  // its own, because the merge alternates between batches

  // Of a request whose client is waiting.
  std::uint64_t request = 0;    // the result of Intake::take(); 0: there is no such client
  std::uint64_t following = 0;  // its events in later batches
  Repeats repeats;
  std::shared_ptr<codec::ScanCursor> scanned;

 private:
  void adopt(RecordWriter records, std::shared_ptr<const MessageBatch> messages);

  std::shared_ptr<const RecordText> text_;
  std::vector<RecordRun> runs_;
  std::size_t next_ = 0;
  mutable std::optional<std::uint64_t> records_left_;
};

[[nodiscard]] std::uint64_t count_lines(std::string_view text);
/// Includes the line feed.
[[nodiscard]] inline std::string_view first_line(std::string_view text) { return text.substr(0, text.find('\n') + 1); }

}  // namespace varpulis::live
