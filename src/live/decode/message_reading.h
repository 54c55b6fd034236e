#pragma once
// How the messages of a `.from` are written, as its parameters say, and what events are in them.
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "catalog/lookup.h"
#include "formats/json/record_lists.h"
#include "formats/shared/message/message_format.h"
#include "formats/shared/message/parsed_message.h"
#include "input/reader.h"

namespace varpulis::live {

class SchemaMessages;
struct SchemaReading;

/// The parameters `format`, `columns`, `decimal`, `records`, `multiline`, `encoding`, `type_field`, `time_field`, `time_format` and `time_zone`.
struct MessageReading {
  /// Null: none is given, so messages are JSON. `input` says what counts for all, `usual_format` how messages are written where no parameter says it. Errors: an unknown value.
  [[nodiscard]] static Result<std::shared_ptr<const MessageReading>> of(const catalog::ConnectorSettings& subscription,
                                                                        const codec::ReaderOptions& input,
                                                                        std::string_view usual_format = {});

  /// Whether a record may span several messages (open_records.h).
  [[nodiscard]] bool joins_lines() const { return words.is_multiline || has_partial_lines; }

  enum class TypeField : std::uint8_t { unset, automatic, none };

  TypeField type_field = TypeField::unset;
  const codec::FormatDescriptor* format = nullptr;
  codec::MessageOptions words;
  bool has_partial_lines = false;
  bool ignores_types = false;                    // that messages name
  std::shared_ptr<const SchemaReading> schemas;  // null: messages have neither a schema nor an envelope
  std::string encoding;
  codec::DecodeOptions decoding;
  std::string mark;  // tells it from others in checkpoints; no line feed, no blank
};

using MessageReadingPtr = std::shared_ptr<const MessageReading>;

/// Makes lines of messages for the decoder of one type of events.
class MessageReader {
 public:
  /// A line that begins so is a record that is no event: read_bad_record() tells the rest. No other one begins so.
  static constexpr char bad_mark = '\x02';
  struct BadRecord {
    std::string cause, raw;
  };
  [[nodiscard]] static BadRecord read_bad_record(std::string_view line);

  static void append_bad(std::string& lines, std::string_view cause, std::string_view raw);

  /// The record in `parsed` that a line refers to; empty: the line is JSON or a bad record.
  [[nodiscard]] static std::string_view parsed_record(std::string_view line, std::string_view parsed);
  /// The lines with JSON in place of references.
  [[nodiscard]] static std::string as_json(std::string_view lines, std::string_view parsed);

  /// `reading` may be null: JSON. `decoding` outlives the reader.
  MessageReader(MessageReadingPtr reading, std::string type, const codec::DecodeOptions& decoding);
  /// `members` come first in each event. Where `is_alone` is false, events that name their type are left to another reader.
  /// Records that are not JSON go to `parsed`, and their lines refer to them.
  void append(std::string& lines, std::string& parsed, std::string_view payload, std::string_view members,
              bool is_alone);
  void set_topic(std::string_view topic) {
    if (format_) format_->set_topic(topic);
  }
  /// JSON after a registry header cannot name its event type, unless `type_field` asks for that.
  void set_framed(bool is_framed) {
    is_typed_ = is_framed && reading_->type_field != MessageReading::TypeField::automatic;
  }
  /// The payload in UTF-8; valid until the next call.
  [[nodiscard]] std::string_view converted(std::string_view payload);
  /// As append(), for what converted() has returned.
  void append_text(std::string& lines, std::string& parsed, std::string_view payload, std::string_view members,
                   bool is_alone);
  /// Whether a line of a multiline log begins a record.
  [[nodiscard]] bool begins_record(std::string_view line) {
    return format_->begins_record(line, reading_->decoding.time_format.get());
  }
  /// The payload as JSON, where it can name its type; valid until the next call.
  [[nodiscard]] std::optional<std::string_view> json_of(std::string_view payload);

 private:
  void append_json(std::string& lines, std::string_view json, std::string_view members) const;
  void append_records(std::string& lines, std::string_view json, std::string_view members, bool is_alone);

  MessageReadingPtr reading_;
  std::string type_;
  const codec::DecodeOptions* decoding_;
  std::unique_ptr<codec::MessageFormat> format_;  // null: JSON in some form
  std::optional<codec::RecordLists> lists_;
  std::string text_, json_;
  bool is_typed_ = false;
};

}  // namespace varpulis::live
