#include "live/decode/message_schemas.h"

#include "base/hinted_message.h"
#include "data/fingerprint.h"
#include "data/text.h"
#include "formats/core_formats.h"
#include "formats/shared/schema/debezium.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/framing.h"

namespace varpulis::live {
namespace {

/// The mark, an offset in groups of 7 bits that cannot be line feeds, and a line feed.
constexpr std::size_t reference_bytes = 7;

std::uint64_t reference_to(std::size_t offset) {
  // Built in a register: copying bytes that were just stored one by one stalls the processor.
  std::uint64_t line = 0x0a'8080808080'00U | static_cast<unsigned char>(SchemaMessages::mark);
  for (unsigned i = 0; i < 5; ++i) line |= std::uint64_t{offset >> (7 * i) & 0x7fU} << (8 * (i + 1));
  return line;
}

std::size_t referenced_offset(std::string_view line) {
  const auto group = [line](unsigned i) {
    return (static_cast<unsigned char>(line[i + 1]) & std::size_t{0x7f}) << (7 * i);
  };
  return group(0) | group(1) | group(2) | group(3) | group(4);
}

/// Kafka's source passes a record without a value as `null`.
bool is_tombstone(std::string_view payload) { return payload.empty() || payload == "null"; }

/// The version 3, a byte for no compression or zlib, and the UUID of the schema.
bool has_glue_header(std::string_view payload) {
  constexpr std::size_t header_bytes = 18;
  return payload.size() >= header_bytes && payload[0] == '\3' && (payload[1] == '\0' || payload[1] == '\5');
}

std::string oversize_cause(std::string_view title, std::size_t size, std::size_t limit) {
  return fmt::format(
      "the {} message has {} bytes, and the limit is {}. Hint: make the producer split the record or omit its large "
      "fields",
      title, size, limit);
}

std::string corruption_cause(std::string_view title, std::string_view cause) {
  return fmt::format("invalid {} message: {}. Hint: check that the producer writes this schema and framing", title,
                     cause);
}

}  // namespace

Result<std::shared_ptr<const SchemaReading>> SchemaReading::of(const catalog::ConnectorSettings& subscription,
                                                               const codec::FormatDescriptor& format) {
  const auto has = [&](std::string_view name) { return subscription.find(name) != nullptr; };
  const auto text = [&](std::string_view name) { return has(name) ? data::display(*subscription.find(name)) : ""; };
  const auto invalid = [](std::string cause) { return Error(ErrorCode::invalid_argument, std::move(cause)); };
  const bool is_binary = format.schemas != nullptr, is_json = &format == &codec::json_format();
  if (is_binary && !has("schema") && !has("schema_registry"))
    return invalid(
        fmt::format("the format {} needs a schema. Hint: set `schema_registry` or `schema` on a kafka, mqtt, "
                    "nats, redis, redis_stream or kinesis connector",
                    format.name));
  if (has("envelope") && (text("envelope") != "debezium" || (!is_binary && !is_json)))
    return invalid(
        fmt::format("invalid `envelope` \"{}\" for the format {}. Hint: use \"debezium\" with json, avro or protobuf",
                    text("envelope"), format.name));
  if (!is_binary && (!is_json || (!has("schema_registry") && !has("envelope"))))
    return std::shared_ptr<const SchemaReading>();
  return std::make_shared<const SchemaReading>(
      SchemaReading{.connector = subscription.connector,
                    .formats = &codec::or_core_formats(subscription.formats),
                    .format = has("format") ? &format : nullptr,
                    .file_part = is_binary && has("schema") ? schema::file_part(text("event_type"), text("topic")) : "",
                    .is_framed = has("schema_registry"),
                    .is_debezium = has("envelope"),
                    .is_kafka = subscription.type == "kafka"});
}

std::string SchemaReading::mark() const {
  return data::fingerprint(
      fmt::format("{} {} {} {} {}", connector, format != nullptr, is_framed, is_debezium, file_part));
}

void SchemaMessages::note_stored(std::string_view part) {
  if (part == reading_.file_part) by_part_.clear();
  else by_part_.erase(std::string(part));
  last_ = nullptr;
}

Result<std::string_view> SchemaMessages::definition_at(const std::string& part,
                                                       const codec::FormatDescriptor*& format) const {
  const auto stored = places_.find({reading_.connector, part});
  if (stored == places_.end())
    return Error(ErrorCode::not_found,
                 "it was not loaded when the message arrived, probably because the connector had other settings then. "
                 "Hint: publish the message again, so that it is read with the current `schema` or `schema_registry`");
  const std::string_view text = stored->second, name = text.substr(0, text.find('\n'));
  format = reading_.formats->find(name, codec::FormatUse::source);
  if (format == nullptr || (reading_.format != nullptr && format != reading_.format))
    return Error(ErrorCode::invalid_data, fmt::format("it is for the format {0}, which is not the connector's "
                                                      "`format`. Hint: set `format: \"{0}\"`, or correct the producer",
                                                      codec::excerpt(name)));
  return text.substr(std::min(text.size(), name.size() + 1));
}

Result<void> SchemaMessages::open(const std::string& part, Known& into) const {
  const codec::FormatDescriptor* format = nullptr;
  std::string_view reader;
  // A `schema` that was added to the program does not apply to what the journal already had.
  if (reading_.is_framed && !reading_.file_part.empty() && places_.contains({reading_.connector, reading_.file_part})) {
    VARPULIS_TRY(reader, definition_at(reading_.file_part, format));
  }
  VARPULIS_TRY(const std::string_view writer, definition_at(part, format));
  if (format->schemas == nullptr) return {};
  into.title = format->schemas->title;
  VARPULIS_TRY(into.codec, format->schemas->open(writer, reader));
  return {};
}

SchemaMessages::Known& SchemaMessages::known(std::optional<std::uint32_t> id) {
  const std::string part = id ? schema::registry_part(*id) : reading_.file_part;
  Known*& entry = by_part_[part];
  if (entry == nullptr) {
    entry = &all_.emplace_back();
    if (const Result<void> opened = open(part, *entry); !opened)
      entry->failure = with_default_hint(
          fmt::format("cannot use {}: {}", id ? fmt::format("schema ID {}", schema::registered_id(*id)) : "the schema",
                      opened.error().message()),
          "correct the schema in the registry or in the connector's `schema` file; if both are set, "
          "they must be compatible");
  }
  last_id_ = id;
  return *(last_ = entry);
}

void SchemaMessages::append(std::string& lines, std::string& parsed, std::string_view payload, std::string_view members,
                            bool is_alone) {
  appended_ = nullptr;
  // A tombstone follows a delete event and adds nothing to it.
  if (reading_.is_debezium && is_tombstone(payload)) return;
  const std::optional<std::uint32_t> id = reading_.is_framed ? schema::framed_id(payload) : std::nullopt;
  // Without a header an empty payload is a valid record, and only Kafka has tombstones.
  if (!id && (reading_.is_framed || reading_.file_part.empty() || (reading_.is_kafka && payload == "null")))
    return append_unframed(lines, payload, members, is_alone);
  Known& entry = last_ != nullptr && last_id_ == id ? *last_ : known(id);
  if (!id || schema::registered_id(*id) == *id) return append_with(entry, lines, parsed, payload, members, is_alone);
  // A dead letter must have the producer's bytes.
  append_with(entry, lines, parsed, schema::with_framed_id(payload, schema::registered_id(*id)), members, is_alone);
  appended_ = nullptr;
}

void SchemaMessages::append_with(Known& entry, std::string& lines, std::string& parsed, std::string_view payload,
                                 std::string_view members, bool is_alone) {
  if (!entry.failure.empty()) return MessageReader::append_bad(lines, entry.failure, payload);
  if (!entry.codec) return append_text(lines, payload, schema::frame_bytes, members, is_alone);
  if (payload.size() > options_.limits.payload_bytes_max)
    return MessageReader::append_bad(
        lines, oversize_cause(entry.title, payload.size(), options_.limits.payload_bytes_max), payload);
  schema::Cursor from(payload.substr(reading_.is_framed ? schema::frame_bytes : 0));
  const schema::RecordType* const type = entry.codec->select(from, reading_.is_framed);
  if (from.error != nullptr)
    return MessageReader::append_bad(lines, corruption_cause(entry.title, from.error), payload);
  const Header header{.decoder = &entry.decoders.try_emplace(type, *type, *this, entry.title).first->second,
                      .prefix_bytes = static_cast<std::uint32_t>(payload.size() - from.left()),
                      .payload_bytes = static_cast<std::uint32_t>(payload.size())};
  if (reading_.is_debezium || !members.empty()) return append_decoded(lines, header, payload, members);
  if (parsed.empty()) parsed.reserve(2 * lines.capacity());  // which is the size of the batch
  const std::uint64_t line = reference_to(parsed.size());
  lines.append(reinterpret_cast<const char*>(&line), reference_bytes);
  parsed.append(reinterpret_cast<const char*>(&header), sizeof header).append(payload);
  appended_ = header.decoder;
  appended_prefix_ = payload.substr(0, header.prefix_bytes);
}

void SchemaMessages::append_alike(std::string& lines, std::string& parsed, MessageBatchView& batch) {
  if (appended_ == nullptr) return;
  while (const std::size_t count = batch.next_alike(appended_prefix_, options_.limits.payload_bytes_max, alike_)) {
    const std::span<const std::string_view> payloads(alike_.data(), count);
    std::size_t offset = parsed.size(), line_at = lines.size(), bytes = 0;
    for (const std::string_view payload : payloads) bytes += sizeof(Header) + payload.size();
    parsed.resize(offset + bytes);
    lines.resize(line_at + count * reference_bytes);
    for (const std::string_view payload : payloads) {
      const std::uint64_t line = reference_to(offset);
      const Header header{appended_, static_cast<std::uint32_t>(appended_prefix_.size()),
                          static_cast<std::uint32_t>(payload.size())};
      std::memcpy(&lines[line_at], &line, reference_bytes);
      std::memcpy(&parsed[offset], &header, sizeof header);
      std::memcpy(&parsed[offset + sizeof header], &payload.front(), payload.size());
      offset += sizeof header + payload.size();
      line_at += reference_bytes;
    }
  }
}

void SchemaMessages::append_unframed(std::string& lines, std::string_view payload, std::string_view members,
                                     bool is_alone) {
  if (payload.starts_with(schema::rejected_mark)) {
    const std::string_view rest = payload.substr(schema::rejected_mark.size()), cause = rest.substr(0, rest.find('\n'));
    if (cause.size() < rest.size() && codec::is_utf8(cause))
      return MessageReader::append_bad(lines, cause, rest.substr(cause.size() + 1));
  }
  if (reading_.is_framed && has_glue_header(payload))
    return MessageReader::append_bad(lines,
                                     "the message has the header of the AWS Glue Schema Registry, which is not "
                                     "supported. Hint: make the producer use the Confluent wire format",
                                     payload);
  if (reading_.format == nullptr || reading_.format->schemas == nullptr)
    return append_text(lines, payload, 0, members, is_alone);
  if (is_tombstone(payload)) {
    data::Map fields;
    fields.set("value", data::Value::null());  // as in JSON
    return schema::append_event_line(lines, options_.event_type, {}, members, fields);
  }
  const std::string_view cause = reading_.is_kafka
                                     ? "the value has no schema registry header, and an ID in the Kafka header "
                                       "`__value_schema_id` is not supported. Hint: make the producer put the ID "
                                       "before the value, or set `schema` instead of `schema_registry`"
                                     : "the message has no schema registry header. Hint: if the producer uses no "
                                       "registry, set `schema` instead of `schema_registry`";
  MessageReader::append_bad(lines, cause, payload);
}

void SchemaMessages::append_text(std::string& lines, std::string_view payload, std::size_t prefix_bytes,
                                 std::string_view members, bool is_alone) {
  const std::string_view text = payload.substr(prefix_bytes);
  std::string no_records;
  json_.set_framed(prefix_bytes > 0);
  if (!reading_.is_debezium) return json_.append(lines, no_records, text, members, is_alone);
  const data::Value message = schema::parse_document(text);
  const bool is_wrapped_tombstone =
      schema::member_of(message, "payload").is_null() && schema::member_of(message, "schema").is_null();
  if (!is_wrapped_tombstone) append_change(lines, message, payload, members);
}

void SchemaMessages::append_change(std::string& lines, const data::Value& message, std::string_view payload,
                                   std::string_view members) const {
  const Result<schema::Change> change = schema::debezium_change(message);
  if (!change) return MessageReader::append_bad(lines, change.error().message(), payload);
  const bool is_time_asked =
      !options_.time_field.empty() ||
      std::ranges::count(options_.declared_times, options_.event_type, &codec::DeclaredTime::event) > 0;
  schema::append_event_line(lines, options_.event_type, is_time_asked ? data::Value() : change->time, members,
                            change->fields);
}

void SchemaMessages::append_decoded(std::string& lines, const Header& header, std::string_view payload,
                                    std::string_view members) const {
  const schema::EventDecoder& events = header.decoder->events;
  Result<data::Map> fields = events.fields_of(payload.substr(header.prefix_bytes));
  if (!fields)
    return MessageReader::append_bad(lines, corruption_cause(header.decoder->title, fields.error().message()), payload);
  const std::size_t begin = lines.size();
  if (reading_.is_debezium) append_change(lines, data::Value::map(std::move(*fields)), payload, members);
  else schema::append_event_line(lines, options_.event_type, events.own_time_of(*fields), members, *fields);
  const std::size_t size = lines.size() - begin, limit = options_.limits.payload_bytes_max;
  if (size <= limit) return;
  lines.resize(begin);
  MessageReader::append_bad(
      lines,
      fmt::format("the event has {} bytes as JSON, and the limit is {}. Hint: send smaller messages", size, limit),
      payload);
}

inline SchemaMessages::Header SchemaMessages::header_at(std::string_view line, std::string_view parsed,
                                                        std::string_view& payload) {
  const char* const at = parsed.data() + referenced_offset(line);
  Header header{};
  std::memcpy(&header, at, sizeof header);
  payload = {at + sizeof header, header.payload_bytes};
  return header;
}

[[gnu::flatten]] std::size_t SchemaMessages::decode(std::string_view lines,
                                                    const std::shared_ptr<const std::string>& parsed,
                                                    data::EpochBuilder& builder, std::size_t positions_max) {
  const std::shared_ptr<const void> owner = parsed;
  std::string_view rest = lines, payload;
  for (const Decoder* last = nullptr; rest.starts_with(mark) && builder.positions() < positions_max && !builder.full();
       rest.remove_prefix(reference_bytes)) {
    const Header header = header_at(rest, *parsed, payload);
    if (std::exchange(last, header.decoder) != header.decoder) header.decoder->events.begin_run(builder);
    if (!header.decoder->events.decode(payload.substr(header.prefix_bytes), owner, builder)) break;
  }
  return lines.size() - rest.size();
}

std::optional<EventTime> SchemaMessages::peek_time(std::string_view line, std::string_view parsed,
                                                   codec::InputTimes& times) {
  std::string_view payload;
  const Header header = header_at(line, parsed, payload);
  return header.decoder->events.peek_time(payload.substr(header.prefix_bytes), times);
}

void SchemaMessages::append_json(std::string& json, std::string_view line, std::string_view parsed) {
  std::string_view payload;
  const Header header = header_at(line, parsed, payload);
  header.decoder->owner.append_decoded(json, header, payload, {});
}

}  // namespace varpulis::live
