#pragma once
// The decoders of a pipeline's messages, and which of them read a message.
#include <unordered_map>

#include "codec/input_time_parser.h"
#include "formats/json/text_decoder.h"
#include "live/decode/message_reading.h"
#include "live/decode/type_selection.h"
#include "live/input_spec.h"

namespace varpulis::live {

class TimeScanner;

/// Decodes the messages of one format that have one event type by default.
struct MessageType {
  MessageType(std::string event_type, MessageReadingPtr format, const codec::ReaderOptions& input,
              codec::DecodeOptions options);
  ~MessageType();

  std::string name;
  MessageReadingPtr reading;  // null: JSON
  codec::DecodeOptions decoding;
  codec::Faults faults;
  codec::TextDecoder decoder{decoding, faults};
  codec::ParsedDecoder parsed_decoder{decoding, faults};
  MessageReader reader{reading, name, decoding};
  std::unique_ptr<SchemaMessages> schema_messages;  // set if MessageReading::schemas is
  std::unique_ptr<TimeScanner> scanner;             // created on first use
  bool is_route = false;                            // its lines are those of route_records.h

  /// Whether messages cannot name another type.
  [[nodiscard]] bool is_fixed() const { return reading && reading->type_field == MessageReading::TypeField::none; }
  /// Identifies it in checkpoints.
  [[nodiscard]] std::string key() const { return reading ? name + '\t' + reading->mark : name; }
};

class MessageTypes {
 public:
  using List = std::span<MessageType* const>;

  /// `inputs` and `offsets`, which contain the journaled schemas, outlive it.
  MessageTypes(std::span<const InputSpec> inputs, codec::ReaderOptions options, const SourceOffsets& offsets)
      : inputs_(inputs), options_(std::move(options)), offsets_(offsets) {}
  /// `bad_records` replaces the sink in the options, if they have one. Errors: a `.from` has an invalid format.
  [[nodiscard]] Result<void> open(codec::BadRecords& bad_records);
  void configure(const plan::Plan& plan);

  [[nodiscard]] MessageType& named(std::string_view name, const MessageReadingPtr& reading = nullptr);
  /// If the program no longer has the format of the key, the result reads JSON, as checkpoints store it.
  [[nodiscard]] MessageType& with_key(const std::string& key);
  /// That of the input's first `.from`.
  [[nodiscard]] MessageType& default_of(const InputSpec& input) { return *declared_[input.index].front().type; }
  /// The different types of the `.from` clauses that match the topic. Valid until the next call.
  [[nodiscard]] List of_topic(const InputSpec& input, std::string_view topic);
  /// Those among them that read this message. Valid until the next call.
  [[nodiscard]] List of_message(List of_topic, std::string_view payload);
  /// The type that stands for this message if it is a tombstone that a table needs; else null.
  [[nodiscard]] MessageType* tombstone_of(const MessageType& type, const InputSpec& input, std::string_view payload);
  /// For of_message(): as MessageBatchView::has_legacy_rules.
  void use_legacy_rules(bool is_legacy);
  /// The metadata of a message that the program reads, as members of a JSON object.
  [[nodiscard]] std::string members_of(const catalog::SourceMessage& message) const;
  /// Whether that can be more than the topic.
  [[nodiscard]] bool reads_members() const { return reads_members_; }
  /// A source has journaled a schema under this part.
  void note_schema(std::string_view part);

  [[nodiscard]] std::shared_ptr<const data::TimeParser> time_parser() { return time_parser_.current(); }
  [[nodiscard]] codec::ReadCounts counts() const;
  [[nodiscard]] std::vector<codec::Finding> findings() const;
  /// What the decoders have learned about times, a line for each.
  [[nodiscard]] std::string save() const;
  /// Ignores a line that is not from save().
  void load(std::string_view line);

 private:
  struct Declared {
    MessageReadingPtr reading;
    MessageType* type = nullptr;
  };

  [[nodiscard]] MessageType& of_source(std::string_view name, const MessageReadingPtr& reading);
  [[nodiscard]] bool names_type(MessageType& type, std::string_view payload);

  std::span<const InputSpec> inputs_;
  codec::ReaderOptions options_;
  const SourceOffsets& offsets_;
  codec::DecodeOptions json_options_;
  std::vector<std::unique_ptr<MessageType>> types_;
  std::vector<std::vector<Declared>> declared_;  // by input and subscription
  codec::InputTimeParser time_parser_;
  TypeSelection selection_;
  std::vector<std::string> changelogs_;  // the event types with tombstones
  bool reads_topics_ = false, reads_members_ = false;

  std::unordered_map<std::string, std::vector<MessageType*>> by_topic_;  // a cache
  std::string topic_key_;
  std::vector<MessageType*> of_message_;
};

}  // namespace varpulis::live
