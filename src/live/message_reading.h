#pragma once
// How the messages of a `.from` are written, as its parameters say, and what events are in them.
#include <memory>
#include <string>
#include <string_view>

#include "catalog/lookup.h"
#include "codec/message_format.h"
#include "codec/reader.h"

namespace varpulis::live {

/// The parameters `format`, `columns`, `decimal`, `encoding`, `time_field`, `time_format` and `time_zone`.
struct MessageReading {
  /// Null: none is given, so messages are JSON. `input` says what counts for all, `usual_format` how messages are written where no parameter says it. Errors: an unknown value.
  [[nodiscard]] static Result<std::shared_ptr<const MessageReading>> of(const catalog::ConnectorSettings& subscription, const codec::ReaderOptions& input,
                                                                              std::string_view usual_format = {});

  std::string format = "json";  // json, json-nested, msgpack, raw, or one of codec::MessageFormat
  codec::MessageFormatWords words;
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

  /// `reading` may be null: JSON. `decoding` outlives the reader.
  MessageReader(MessageReadingPtr reading, std::string type, const codec::DecodeOptions& decoding);
  /// `members` come first in each event. Where `is_alone` is false, events that name their type are left to another reader.
  void append(std::string& lines, std::string_view payload, std::string_view members, bool is_alone);
  /// The payload as JSON, where it can name its type; null: it is none.
  [[nodiscard]] const std::string* json_of(std::string_view payload);

 private:
  void append_text(std::string& lines, std::string_view payload, std::string_view members, bool is_alone);

  MessageReadingPtr reading_;
  std::string type_;
  std::unique_ptr<codec::MessageFormat> format_;  // null: JSON in some form
  std::string text_, json_;
};

}  // namespace varpulis::live
