#include "live/decode/message_types.h"

#include <algorithm>

#include <fmt/format.h>

#include "catalog/table.h"
#include "client/topic_pattern.h"
#include "codec/padding.h"
#include "data/text.h"
#include "formats/json/type_member.h"
#include "input/record_source.h"
#include "live/decode/message_schemas.h"
#include "live/decode/time_scanner.h"
#include "live/message_lines.h"
#include "live/message_members.h"
#include "live/route_plan.h"

namespace varpulis::live {
namespace {

Result<MessageReadingPtr> reading_of(const InputSpec& input, const catalog::ConnectorSettings& subscription,
                                     const codec::ReaderOptions& options) {
  VARPULIS_TRY(MessageReadingPtr reading, MessageReading::of(subscription, options, input.type->sources->format));
  const bool needs_schemas =
      reading && reading->schemas && (reading->schemas->is_framed || reading->format->schemas != nullptr);
  if (!needs_schemas || std::ranges::count(input.type->parameters, "schema", &catalog::ConnectorParameter::name) > 0)
    return reading;
  return Error(
      ErrorCode::unsupported,
      fmt::format("connector {}: the type {} does not support schemas. Hint: use a message broker, such as kafka",
                  subscription.connector, subscription.type));
}

/// The topics of a Kafka pattern are not known when the program is checked, so their names may be a coincidence.
bool has_one_type(const catalog::ConnectorSettings& subscription) {
  const data::Value *const topic = subscription.find("topic"), *const type_field = subscription.find("type_field");
  return subscription.type == "kafka" && topic != nullptr && client::is_topic_pattern(data::display(*topic)) &&
         type_field != nullptr && data::display(*type_field) == "none";
}

}  // namespace

MessageType::MessageType(std::string event_type, MessageReadingPtr format, const codec::ReaderOptions& input,
                         codec::DecodeOptions options)
    : name(std::move(event_type)),
      reading(std::move(format)),
      decoding(std::move(options)),
      faults({.source = name, .sink = input.bad_records, .strict = input.strict, .time_use = input.decode.time_use}),
      is_route(name == route_input) {}

MessageType::~MessageType() = default;

Result<void> MessageTypes::open(codec::BadRecords& bad_records) {
  if (options_.bad_records != nullptr) options_.bad_records = &bad_records;
  VARPULIS_TRY(json_options_, codec::RecordSource::compiled(options_));
  json_options_.is_utf8 = true;
  for (const InputSpec& input : inputs_) {
    std::vector<Declared>& declared = declared_.emplace_back();
    // Requests name their types.
    if (input.is_api()) declared.push_back({.reading = nullptr, .type = &of_source("Event", nullptr)});
    for (std::size_t i = 0; i < input.subscriptions.size(); ++i) {
      VARPULIS_TRY(const MessageReadingPtr reading, reading_of(input, input.subscriptions[i], options_));
      declared.push_back({.reading = reading, .type = &of_source(input.event_types[i], reading)});
    }
  }
  return {};
}

void MessageTypes::configure(const plan::Plan& plan) {
  reads_topics_ = reads_members_ = false;
  by_topic_.clear();
  changelogs_.clear();
  const auto is_member = [](std::string_view field) { return field.starts_with('_') && field != "_topic"; };
  for (const std::string& type : plan.projection.types()) {
    const auto& fields = plan.projection.find(type)->fields;
    reads_topics_ = reads_topics_ || std::ranges::binary_search(fields, "_topic");
    reads_members_ = reads_members_ || std::ranges::any_of(fields, is_member);
    if (type.ends_with(catalog::tombstone_suffix)) changelogs_.emplace_back(catalog::changed_type(type));
    // The last part of a topic may select any of them.
    static_cast<void>(named(type));
  }
  selection_ = TypeSelection(plan);
  for (const std::unique_ptr<MessageType>& type : types_) {
    auto selectable = selection_.selectable_types(type->name, type->reading.get());
    if (selectable == type->decoding.selectable_types) continue;
    type->decoding.selectable_types = std::move(selectable);
    // The record layouts that it has learned include their event type.
    type->scanner.reset();
    std::destroy_at(&type->decoder);
    std::construct_at(&type->decoder, type->decoding, type->faults);
  }
}

MessageType& MessageTypes::named(std::string_view name, const MessageReadingPtr& reading) {
  for (const std::unique_ptr<MessageType>& type : types_) {
    const bool is_alike = type->reading && reading ? type->reading->mark == reading->mark : type->reading == reading;
    if (type->name == name && is_alike) return *type;
  }
  codec::DecodeOptions own = reading ? reading->decoding : json_options_;
  own.event_type = name;
  own.is_event_type_explicit = false;
  own.selectable_types = selection_.selectable_types(own.event_type, reading.get());
  MessageType& type =
      *types_.emplace_back(std::make_unique<MessageType>(std::string(name), reading, options_, std::move(own)));
  if (reading && reading->schemas)
    type.schema_messages =
        std::make_unique<SchemaMessages>(*reading->schemas, offsets_, type.reader, type.decoding, type.faults);
  return type;
}

/// As named(), but its rules for times then apply to other fields too.
MessageType& MessageTypes::of_source(std::string_view name, const MessageReadingPtr& reading) {
  MessageType& type = named(name, reading);
  time_parser_.add_input(type.decoding, type.faults.times, type.name);
  return type;
}

MessageType& MessageTypes::with_key(const std::string& key) {
  const std::size_t end = key.find('\t');
  if (end == std::string::npos) return named(key);
  const std::string_view name = std::string_view(key).substr(0, end), mark = std::string_view(key).substr(end + 1);
  for (const std::vector<Declared>& of_input : declared_) {
    for (const Declared& each : of_input) {
      if (each.reading && each.reading->mark == mark) return named(name, each.reading);
    }
  }
  return named(name);
}

MessageTypes::List MessageTypes::of_topic(const InputSpec& input, std::string_view topic) {
  constexpr std::size_t cached_topics_max = 65'536;
  const std::vector<Declared>& declared = declared_[input.index];
  if (input.is_api()) return {&declared.front().type, 1};
  if (by_topic_.size() >= cached_topics_max) by_topic_.clear();
  topic_key_.assign(input.connector).append(1, '\n').append(topic);
  const auto [known, is_new] = by_topic_.try_emplace(topic_key_);
  std::vector<MessageType*>& types = known->second;
  if (!is_new) return types;
  const std::string_view last = topic.substr(topic.find_last_of("/.") + 1);
  const bool is_named = std::ranges::any_of(types_, [last](const auto& type) { return type->name == last; });
  const auto matches = input.type->sources->matches;
  for (std::size_t i = 0; i < declared.size(); ++i) {
    if (matches != nullptr && !matches(input.subscriptions[i], topic)) continue;
    const bool is_renamed = is_named && !has_one_type(input.subscriptions[i]);
    MessageType* const type = is_renamed ? &of_source(last, declared[i].reading) : declared[i].type;
    if (std::ranges::find(types, type) == types.end()) types.push_back(type);
  }
  if (types.empty()) types.push_back(declared.front().type);
  // The first one reads the records that name their type.
  std::ranges::stable_partition(types, [](const MessageType* type) { return !type->is_fixed(); });
  return types;
}

/// A message that names its type is read once, and also by each `.from` for which that member is an ordinary field.
MessageTypes::List MessageTypes::of_message(List of_topic, std::string_view payload) {
  if (of_topic.size() == 1 || !names_type(*of_topic.front(), payload)) return of_topic;
  of_message_.assign(1, of_topic.front());
  for (MessageType* const type : of_topic.subspan(1)) {
    if (type->is_fixed() || (type->decoding.selectable_types && !names_type(*type, payload)))
      of_message_.push_back(type);
  }
  return of_message_;
}

MessageType* MessageTypes::tombstone_of(const MessageType& type, const InputSpec& input, std::string_view payload) {
  // Kafka's source passes a record without a value as `null`.
  if (changelogs_.empty() || payload != "null" || input.is_api() || input.type->name != "kafka") return nullptr;
  return std::ranges::count(changelogs_, type.name) > 0 ? &named(catalog::tombstone_type(type.name)) : nullptr;
}

void MessageTypes::use_legacy_rules(bool is_legacy) {
  if (!types_.empty()) types_.front()->decoding.has_legacy_rules = is_legacy;
}

bool MessageTypes::names_type(MessageType& type, std::string_view payload) {
  const std::optional<std::string_view> json = type.reader.json_of(payload);
  if (!json || type.is_fixed() || type.decoding.ignores_type_members) return false;
  if (has_plain_type_member(*json, !type.decoding.selectable_types)) return true;
  std::string line;
  append_message(line, *json, {});
  codec::pad(line);
  codec::Faults faults({.source = {}});
  codec::JsonRecordDecoder checker(types_.front()->decoding, faults);
  if (!checker.read(line.data(), line.data() + line.find('\n'), nullptr, nullptr)) return true;  // it is reported once
  return codec::has_type_member(type.decoding, line.data());
}

std::string MessageTypes::members_of(const catalog::SourceMessage& message) const {
  std::string members;
  if (reads_topics_ && !message.topic.empty()) {
    members = "\"_topic\": ";
    data::append_json_text(members, message.topic);
  }
  if (reads_members_ && !message.members.empty()) {
    if (!members.empty()) members += ", ";
    append_members(members, message.members, changelogs_.empty() ? BinaryKeys::replaced : BinaryKeys::encoded);
  }
  return members;
}

void MessageTypes::note_schema(std::string_view part) {
  for (const std::unique_ptr<MessageType>& type : types_) {
    if (type->schema_messages) type->schema_messages->note_stored(part);
  }
}

codec::ReadCounts MessageTypes::counts() const {
  codec::ReadCounts total;
  for (const std::unique_ptr<MessageType>& type : types_) total += type->faults.counts;
  return total;
}

std::vector<codec::Finding> MessageTypes::findings() const {
  std::vector<codec::Finding> all;
  for (const std::unique_ptr<MessageType>& type : types_) codec::add_findings(all, type->faults.findings());
  return all;
}

std::string MessageTypes::save() const {
  std::string lines;
  for (const std::unique_ptr<MessageType>& type : types_) {
    if (const std::string times = type->faults.times.save(); !times.empty())
      lines += fmt::format("{} {}\n", type->key(), times);
  }
  return lines;
}

void MessageTypes::load(std::string_view line) {
  const std::size_t end = line.find(' ');
  for (const std::unique_ptr<MessageType>& type : types_) {
    if (end != std::string_view::npos && type->key() == line.substr(0, end))
      type->faults.times.load(line.substr(end + 1));
  }
}

}  // namespace varpulis::live
