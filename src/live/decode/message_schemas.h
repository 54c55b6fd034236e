#pragma once
// Messages with a schema or an envelope. Their schemas come from the journal (formats/shared/schema/framing.h). A message is copied
// when its batch is opened, and decoded into columns when it is read.
#include <array>
#include <map>

#include "formats/shared/schema/event_decoder.h"
#include "live/decode/message_reading.h"
#include "live/message_batch.h"

namespace varpulis::live {

/// The parameters `schema`, `schema_registry` and `envelope`.
struct SchemaReading {
  /// Null: none of them applies. Errors: they do not fit the format.
  [[nodiscard]] static Result<std::shared_ptr<const SchemaReading>> of(const catalog::ConnectorSettings& subscription,
                                                                       const codec::FormatDescriptor& format);
  [[nodiscard]] std::string mark() const;

  std::string connector;
  const codec::FormatRegistry* formats = nullptr;
  const codec::FormatDescriptor* format = nullptr;  // null: that of each message's schema
  std::string file_part;                            // empty: there is no `schema`
  bool is_framed = false, is_debezium = false, is_kafka = false;
};

class SchemaMessages {
 public:
  /// Begins a line that refers to a binary record.
  static constexpr char mark = '\x04';
  using Places = std::map<std::pair<std::string, std::string>, std::string>;  // by connector and part

  /// All arguments outlive it. `json` reads the messages that are JSON.
  SchemaMessages(const SchemaReading& reading, const Places& places, MessageReader& json,
                 const codec::DecodeOptions& options, codec::Faults& faults)
      : reading_(reading), places_(places), json_(json), options_(options), faults_(faults) {}

  /// As MessageReader::append().
  void append(std::string& lines, std::string& parsed, std::string_view payload, std::string_view members,
              bool is_alone);
  /// Directly after append(): takes the following messages with the same topic, time and record type, without members.
  void append_alike(std::string& lines, std::string& parsed, MessageBatchView& batch);
  /// A source has stored this part.
  void note_stored(std::string_view part);

  /// Decodes lines until one needs append_json(). Returns the bytes that were used.
  [[nodiscard]] static std::size_t decode(std::string_view lines, const std::shared_ptr<const std::string>& parsed,
                                          data::EpochBuilder& builder, std::size_t positions_max);
  /// As schema::EventDecoder::peek_time(), for a line that begins with the mark.
  [[nodiscard]] static std::optional<EventTime> peek_time(std::string_view line, std::string_view parsed,
                                                          codec::InputTimes& times);
  /// Appends the JSON or the bad record for a line that begins with the mark.
  static void append_json(std::string& json, std::string_view line, std::string_view parsed);

 private:
  struct Decoder {
    Decoder(const schema::RecordType& type, SchemaMessages& messages, std::string_view language)
        : events(type, messages.options_, messages.faults_), owner(messages), title(language) {}
    schema::EventDecoder events;
    SchemaMessages& owner;
    std::string_view title;
  };
  struct Known {
    std::string failure;      // why its messages are bad records
    schema::SchemaPtr codec;  // null: JSON
    std::string_view title;
    std::map<const schema::RecordType*, Decoder> decoders;  // never iterated
  };
  /// In `parsed`, before the payload.
  struct Header {
    Decoder* decoder;
    std::uint32_t prefix_bytes, payload_bytes;
  };

  [[nodiscard]] static Header header_at(std::string_view line, std::string_view parsed, std::string_view& payload);
  [[nodiscard]] Known& known(std::optional<std::uint32_t> id);
  [[nodiscard]] Result<std::string_view> definition_at(const std::string& part,
                                                       const codec::FormatDescriptor*& format) const;
  [[nodiscard]] Result<void> open(const std::string& part, Known& into) const;
  void append_with(Known& entry, std::string& lines, std::string& parsed, std::string_view payload,
                   std::string_view members, bool is_alone);
  void append_unframed(std::string& lines, std::string_view payload, std::string_view members, bool is_alone);
  void append_text(std::string& lines, std::string_view payload, std::size_t prefix_bytes, std::string_view members,
                   bool is_alone);
  void append_decoded(std::string& lines, const Header& header, std::string_view payload,
                      std::string_view members) const;
  void append_change(std::string& lines, const data::Value& message, std::string_view payload,
                     std::string_view members) const;

  const SchemaReading& reading_;
  const Places& places_;
  MessageReader& json_;
  const codec::DecodeOptions& options_;
  codec::Faults& faults_;
  std::deque<Known> all_;  // replaced ones too, because unread lines refer to them
  std::map<std::string, Known*, std::less<>> by_part_;
  Known* last_ = nullptr;
  std::optional<std::uint32_t> last_id_;
  Decoder* appended_ = nullptr;  // of the last message, if append_alike() applies
  std::string_view appended_prefix_;
  std::array<std::string_view, 64> alike_;
};

}  // namespace varpulis::live
