#pragma once
#include "live/decode/message_types.h"
#include "live/decode/record_batch.h"
#include "live/taken_keys.h"

namespace varpulis::live {

/// Divides the messages of journal entries into records, in journal order. It joins records that span messages, drops
/// repeated requests, and notes the offsets of the sources.
class BatchParser {
 public:
  /// All arguments outlive it.
  BatchParser(std::span<const InputSpec> inputs, MessageTypes& types, SourceOffsets& offsets)
      : inputs_(inputs), types_(types), offsets_(offsets) {}

  struct Context {
    std::uint64_t entry = 0;
    bool keeps_messages = false;  // for RecordText::messages
    bool is_drained = false;      // all earlier records are processed
  };
  [[nodiscard]] RecordBatch parse(MessageBatch batch, const Context& context);

  [[nodiscard]] OpenRecords& open_records() { return open_records_; }
  [[nodiscard]] const OpenRecords& open_records() const { return open_records_; }
  [[nodiscard]] TakenKeys& keys() { return keys_; }
  [[nodiscard]] const TakenKeys& keys() const { return keys_; }
  /// The messages that were dropped because the program no longer has their connector.
  [[nodiscard]] std::uint64_t orphaned_messages() const { return orphaned_messages_; }

 private:
  [[nodiscard]] RecordBatch parse_messages(const std::shared_ptr<MessageBatch>& whole, const Context& context);
  [[nodiscard]] RecordBatch parse_history(MessageBatchView messages, RecordBatch::Header header);
  /// False: the request needs write_messages().
  [[nodiscard]] bool write_plain_request(const InputSpec& api, MessageBatch& batch, RecordWriter& records);
  [[nodiscard]] Repeats write_messages(const InputSpec* input, MessageBatchView messages,
                                       const TakenKeys::Verdict& verdict, RecordWriter& records);
  void note_declared(MessageTypes::List types);
  void write_message(const InputSpec& input, MessageTypes::List of_topic, const catalog::SourceMessage& message,
                     MessageBatchView& rest, RecordWriter& records);
  void join_lines(MessageType& type, const OpenRecords::Key& key, std::string_view payload,
                  const OpenRecords::Record& of_message, RecordWriter& records);
  [[nodiscard]] OpenRecords::Close closing_into(RecordWriter& records);

  std::span<const InputSpec> inputs_;
  MessageTypes& types_;
  SourceOffsets& offsets_;
  OpenRecords open_records_;
  TakenKeys keys_;
  std::vector<std::string> declared_types_;  // of the current batch
  std::uint64_t orphaned_messages_ = 0;
};

}  // namespace varpulis::live
