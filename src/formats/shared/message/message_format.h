#pragma once
// Messages of connectors that are not JSON: what a format makes of one.
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "codec/decoder.h"
#include "codec/format.h"

namespace varpulis::codec {

/// Takes what is in a message, in its order.
class MessageRecords {
 public:
  /// `fields` are packed (parsed_message.h). `time` and `type` are texts; empty: it names none.
  virtual void event(std::string_view type, std::string_view time, std::string_view fields) = 0;
  virtual void bad(std::string_view cause, std::string_view raw) = 0;

 protected:
  ~MessageRecords() = default;
};

class MessageFormat {
 public:
  virtual ~MessageFormat() = default;
  /// What is in a message depends on nothing but the message: the same ones give the same events after a restart.
  virtual void read(std::string_view payload, MessageRecords& records) = 0;
  /// The topic of the next message. It stays valid during read().
  virtual void set_topic(std::string_view /*topic*/) {}
  /// Of multiline logs: whether the line has a time, and so begins a record. `time_format` is the user's, or null.
  [[nodiscard]] virtual bool begins_record(std::string_view /*line*/, const TimeFormat* /*time_format*/) {
    return true;
  }
};

struct MessageOptions {
  std::string columns;         // of csv: the header line; empty: the first line of each message is one
  char decimal = '.';          // of csv
  bool ignores_types = false;  // of csv: `event_type` is an ordinary column
  bool is_multiline = false;   // of logs: read() gets one record, whose lines the caller has joined
  bool is_utf8 = false;        // the caller converts messages, whatever encoding they declare
  std::optional<RecordPath> records;
  /// Fields that it has as texts stay texts, whatever they look like. Outlives the reader; may be null.
  const DeclaredFields* declared = nullptr;
};

/// Null for a format that has FormatDescriptor::message_as_json.
[[nodiscard]] std::unique_ptr<MessageFormat> make_message_format(const FormatDescriptor& format,
                                                                 const MessageOptions& options);
[[nodiscard]] std::unique_ptr<MessageFormat> make_csv_messages(const MessageOptions& options);

}  // namespace varpulis::codec
