#include "live/decode/message_reading.h"

#include <algorithm>
#include <charconv>

#include "catalog/table_formats.h"
#include "codec/padding.h"
#include "data/fingerprint.h"
#include "data/one_line.h"
#include "data/text.h"
#include "formats/core_formats.h"
#include "formats/json/type_member.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/message/log_messages.h"
#include "formats/shared/schema/framing.h"
#include "formats/shared/text/encoding.h"
#include "input/record_source.h"
#include "live/decode/message_schemas.h"
#include "live/message_lines.h"

namespace varpulis::live {
namespace {

std::string text_of(const catalog::ConnectorSettings& settings, std::string_view name) {
  const data::Value* const value = settings.find(name);
  return value == nullptr ? std::string() : data::display(*value);
}

/// A header line, or a list of names, of which one is made.
std::string columns_of(const catalog::ConnectorSettings& settings) {
  const data::Value* const value = settings.find("columns");
  if (value == nullptr || value->kind() != data::Kind::array) return text_of(settings, "columns");
  std::string header;
  for (const data::Value& name : value->as_array()) {
    std::string text = data::display(name);
    for (std::size_t quote = text.find('"'); quote != std::string::npos; quote = text.find('"', quote + 2))
      text.insert(quote, 1, '"');
    header += fmt::format("{}\"{}\"", header.empty() ? "" : ",", text);
  }
  return header;
}

Error wrong(const catalog::ConnectorSettings& settings, std::string_view why) {
  return Error(ErrorCode::invalid_argument, fmt::format("connector {}: {}", settings.connector, why));
}

constexpr char parsed_mark = '\x03';  // begins a line that holds the offset of a parsed record

/// A line for each record.
class Lines final : public codec::MessageRecords {
 public:
  Lines(std::string& lines, std::string& parsed, std::string_view type, std::string_view members, bool is_alone,
        bool ignores_types)
      : lines_(lines),
        parsed_(parsed),
        type_(type),
        members_(members),
        is_alone_(is_alone),
        ignores_types_(ignores_types) {}

  void event(std::string_view type, std::string_view time, std::string_view fields) override {
    if (ignores_types_) type = {};
    if (!type.empty() && !is_alone_) return;
    const std::size_t offset = parsed_.size();
    const auto size = codec::Number::integer(static_cast<std::int64_t>(fields.size()));
    codec::ParsedField{.name = type.empty() ? type_ : type, .text = time, .number = size}.append_to(parsed_);
    parsed_ += fields;
    if (members_.empty()) {
      lines_.append(1, parsed_mark).append(fmt::format_int(offset).c_str()).append(1, '\n');
      return;
    }
    // The members are JSON already.
    codec::append_parsed_line(lines_, std::string_view(parsed_).substr(offset), members_);
    parsed_.resize(offset);
  }
  void bad(std::string_view cause, std::string_view raw) override {
    if (is_alone_) MessageReader::append_bad(lines_, cause, raw);
  }

 private:
  std::string& lines_;
  std::string& parsed_;
  std::string_view type_, members_;
  bool is_alone_, ignores_types_;
};

/// What RecordLists finds in a document, in its order.
struct FoundRecords final : codec::RecordLists::Receiver {
  struct Part {
    std::string_view text;
    std::string around;
    std::string cause;  // empty: it is a record
  };
  void add_record(std::string_view object, const std::string& around) override {
    parts.push_back({.text = object, .around = around, .cause = {}});
  }
  bool add_bad(std::string_view part, std::string_view cause) override {
    parts.push_back({.text = part, .around = {}, .cause = std::string(cause)});
    return true;
  }
  std::vector<Part> parts;
};

std::string formats_with(const codec::FormatRegistry& formats, codec::FormatOption option) {
  std::vector<std::string_view> names;
  for (const codec::FormatDescriptor* format : formats.all()) {
    if (format->supports(codec::FormatUse::source) && format->supports(option)) names.push_back(format->name);
  }
  return codec::alternatives_text(names);
}

/// Sets what depends on `records` and `multiline`.
Result<void> use_record_parameters(const catalog::ConnectorSettings& subscription, MessageReading& reading) {
  const codec::FormatDescriptor& format = *reading.format;
  reading.has_partial_lines = format.make_parser != nullptr && format.make_parser({})->has_partial_lines();
  reading.words.is_multiline = text_of(subscription, "multiline") == "true";
  if (reading.words.is_multiline && !format.supports(codec::FormatOption::multiline))
    return wrong(
        subscription,
        fmt::format("`multiline` does not apply to the format {}. Set `format` to {}", format.name,
                    formats_with(codec::or_core_formats(subscription.formats), codec::FormatOption::multiline)));
  const std::string records = text_of(subscription, "records");
  if (records.empty()) return {};
  if (!format.supports(codec::FormatOption::records))
    return wrong(subscription,
                 fmt::format("`records` does not apply to the format {}. Set `format` to {}", format.name,
                             formats_with(codec::or_core_formats(subscription.formats), codec::FormatOption::records)));
  Result<codec::RecordPath> path = codec::RecordPath::parse(records);
  if (!path) return wrong(subscription, path.error().message());
  reading.words.records = std::move(*path);
  return {};
}

/// The parameter `type_field` overrides --type-field.
Result<void> use_type_field(const catalog::ConnectorSettings& subscription, MessageReading& reading) {
  if (subscription.find("type_field") == nullptr) return {};
  const std::string mode = text_of(subscription, "type_field");
  if (mode != "auto" && mode != "none")
    return wrong(subscription, fmt::format("unknown `type_field` value `{}`. Hint: use auto or none", mode));
  reading.type_field = mode == "none" ? MessageReading::TypeField::none : MessageReading::TypeField::automatic;
  reading.words.ignores_types = reading.decoding.ignores_type_members = mode == "none";
  return {};
}

}  // namespace

Result<std::shared_ptr<const MessageReading>> MessageReading::of(const catalog::ConnectorSettings& subscription,
                                                                 const codec::ReaderOptions& input,
                                                                 std::string_view usual_format) {
  auto reading = std::make_shared<MessageReading>();
  std::string given, format = text_of(subscription, "format");
  if (catalog::reads_as_table(subscription.type,
                              codec::or_core_formats(subscription.formats).find(format, codec::FormatUse::file)))
    return std::shared_ptr<const MessageReading>();
  if (!usual_format.empty() && subscription.find("format") == nullptr) {
    data::append_bytes(given, "format");
    data::append_bytes(given, usual_format);
    format = usual_format;
  }
  for (const std::string_view name : {"format", "columns", "decimal", "encoding", "time_field", "time_format",
                                      "time_zone", "records", "multiline", "type_field"}) {
    const data::Value* const value = subscription.find(name);
    if (value == nullptr || (name == "format" && data::display(*value) == "json") ||
        (name == "multiline" && data::display(*value) == "false"))
      continue;
    data::append_bytes(given, name);
    data::append_bytes(given, data::display(*value));
  }
  if (given.empty() && subscription.find("schema_registry") == nullptr && subscription.find("envelope") == nullptr)
    return std::shared_ptr<const MessageReading>();
  reading->mark = fmt::format("{}", data::fingerprint(given));
  reading->format = format.empty()
                        ? &codec::json_format()
                        : codec::or_core_formats(subscription.formats).find(format, codec::FormatUse::source);
  if (reading->format == nullptr)
    return wrong(subscription,
                 fmt::format("unknown message format `{}`. Hint: use {}", format,
                             codec::alternatives_text(
                                 codec::or_core_formats(subscription.formats).names(codec::FormatUse::source))));
  const auto schemas = SchemaReading::of(subscription, *reading->format);
  if (!schemas) return wrong(subscription, schemas.error().message());
  reading->schemas = *schemas;
  if (reading->schemas) reading->mark += reading->schemas->mark();
  reading->words = {.columns = columns_of(subscription),
                    .decimal = text_of(subscription, "decimal") == "comma" ? ',' : '.'};
  VARPULIS_CHECK(use_record_parameters(subscription, *reading));
  reading->encoding = text_of(subscription, "encoding");
  if (!reading->encoding.empty()) {
    if (const auto known = codec::converted(codec::memory_source(""), reading->encoding); !known)
      return wrong(subscription, known.error().message());
  }
  codec::ReaderOptions options = input;
  codec::TimeWords times;
  if (const auto general = std::ranges::find(options.times, std::string(), &codec::TimeWords::event);
      general != options.times.end())
    times = *general;
  for (const auto& [name, word] : {std::pair("time_field", &times.field), std::pair("time_format", &times.format),
                                   std::pair("time_zone", &times.zone)}) {
    if (std::string text = text_of(subscription, name); !text.empty()) *word = std::move(text);
  }
  options.times.push_back(std::move(times));
  Result<codec::DecodeOptions> decoding = codec::RecordSource::compiled(options);
  if (!decoding) return wrong(subscription, decoding.error().message());
  reading->decoding = std::move(*decoding);
  reading->decoding.is_utf8 = true;
  VARPULIS_CHECK(use_type_field(subscription, *reading));
  reading->ignores_types = reading->decoding.ignores_type_members;
  // Other formats reach the decoder in envelopes of our own.
  if (reading->format->message_as_json == nullptr || reading->format == &codec::nested_json_format() ||
      !reading->format->supports(codec::FormatOption::records) || reading->schemas)
    reading->decoding.ignores_type_members = false;
  // The JSON that stands for a parsed record must not be flattened again.
  if (reading->format->message_as_json == nullptr) reading->decoding.reads_sigma_events = false;
  return std::shared_ptr<const MessageReading>(std::move(reading));
}

MessageReader::MessageReader(MessageReadingPtr reading, std::string type, const codec::DecodeOptions& decoding)
    : reading_(std::move(reading)), type_(std::move(type)), decoding_(&decoding) {
  if (!reading_ || reading_->format->schemas != nullptr) return;
  const auto declared = std::ranges::find(decoding.declared, type_, &codec::DeclaredFields::event);
  codec::MessageOptions options = reading_->words;
  options.is_utf8 = !reading_->encoding.empty();
  if (declared != decoding.declared.end()) options.declared = &*declared;
  format_ = codec::make_message_format(*reading_->format, options, decoding);
  if (options.records)
    lists_.emplace(*reading_->words.records, codec::RecordLists::Options{.reads_parent = decoding.reads_parent});
}

void MessageReader::append_bad(std::string& lines, std::string_view cause, std::string_view raw) {
  lines += bad_mark;
  data::append_on_one_line(lines, cause);
  lines += bad_mark;
  data::append_on_one_line(lines, raw);
  lines += '\n';
}

void MessageReader::append(std::string& lines, std::string& parsed, std::string_view payload, std::string_view members,
                           bool is_alone) {
  if (!reading_) return append_message(lines, payload, members);
  append_text(lines, parsed, converted(payload), members, is_alone);
}

std::string_view MessageReader::converted(std::string_view payload) {
  if (reading_->encoding.empty()) return payload;
  text_ = payload;
  if (!codec::convert(text_, reading_->encoding)) text_.clear();
  return text_;
}

void MessageReader::append_text(std::string& lines, std::string& parsed, std::string_view payload,
                                std::string_view members, bool is_alone) {
  if (!reading_) return append_message(lines, payload, members);
  if (format_) {
    Lines events(lines, parsed, type_, members, is_alone, reading_->ignores_types);
    return format_->read(payload, events);
  }
  const Result<std::string_view> json = reading_->format->message_as_json(payload, json_);
  if (!json) return is_alone ? append_bad(lines, json.error().message(), payload) : void();
  if (lists_) append_records(lines, *json, members, is_alone);
  else append_json(lines, *json, members);
}

void MessageReader::append_json(std::string& lines, std::string_view json, std::string_view members) const {
  const bool is_nested = reading_->format == &codec::nested_json_format();
  if ((is_typed_ || reading_->type_field == MessageReading::TypeField::none) && !decoding_->ignores_type_members)
    append_typed_message(lines, json, type_, members, is_nested);
  else if (is_nested) append_nested_message(lines, json, type_, members);
  else append_message(lines, json, members);
}

void MessageReader::append_records(std::string& lines, std::string_view json, std::string_view members, bool is_alone) {
  std::string documents;  // a line each
  append_message(documents, json, {});
  const std::size_t size = documents.size();
  codec::pad(documents);
  FoundRecords found;
  for (std::string_view rest(documents.data(), size); !rest.empty(); rest.remove_prefix(rest.find('\n') + 1))
    lists_->collect(rest.substr(0, rest.find('\n')), found);
  for (const FoundRecords::Part& part : found.parts) {
    if (!part.cause.empty()) {
      if (is_alone) append_bad(lines, part.cause, part.text);
    } else if (is_alone || is_typed_ || reading_->ignores_types ||
               !codec::has_type_member(*decoding_, &part.text.front())) {
      append_json(lines,
                  reading_->decoding.reads_parent ? codec::with_parent(part.text, part.around) : std::string(part.text),
                  members);
    }
  }
}

std::optional<std::string_view> MessageReader::json_of(std::string_view payload) {
  if (format_ || lists_) return std::nullopt;
  if (reading_ && reading_->schemas) {
    if (schema::framed_id(payload) && reading_->type_field == MessageReading::TypeField::automatic)
      payload.remove_prefix(schema::frame_bytes);
    const bool is_plain = !reading_->format->is_binary && !reading_->schemas->is_debezium && payload.starts_with('{');
    return is_plain ? std::optional(payload) : std::nullopt;
  }
  if (!reading_ || !reading_->format->is_binary) return payload;
  const Result<std::string_view> json = reading_->format->message_as_json(payload, json_);
  return json ? std::optional(*json) : std::nullopt;
}

std::string_view MessageReader::parsed_record(std::string_view line, std::string_view parsed) {
  std::size_t offset = parsed.size();
  if (line.starts_with(parsed_mark)) std::from_chars(line.data() + 1, line.data() + line.size(), offset);
  return parsed.substr(offset);
}

std::string MessageReader::as_json(std::string_view lines, std::string_view parsed) {
  std::string json;
  for (; !lines.empty(); lines.remove_prefix(lines.find('\n') + 1)) {
    if (lines.starts_with(parsed_mark)) codec::append_parsed_line(json, parsed_record(lines, parsed), {});
    else if (lines.starts_with(SchemaMessages::mark)) SchemaMessages::append_json(json, lines, parsed);
    else json += lines.substr(0, lines.find('\n') + 1);
  }
  return json;
}

MessageReader::BadRecord MessageReader::read_bad_record(std::string_view line) {
  line.remove_prefix(1);
  const std::string_view cause = line.substr(0, line.find(bad_mark));
  line.remove_prefix(std::min(line.size(), cause.size() + 1));
  return {.cause = data::from_one_line(cause), .raw = data::from_one_line(line)};
}

}  // namespace varpulis::live
