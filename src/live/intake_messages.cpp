// Batches of messages become lines for the decoders.
#include <algorithm>

#include "base/assert.h"
#include "codec/padding.h"
#include "data/text.h"
#include "formats/json/scanned_lines.h"
#include "formats/json/type_member.h"
#include "formats/shared/schema/framing.h"
#include "live/history_part.h"
#include "live/intake_merge.h"
#include "live/message_lines.h"
#include "live/message_members.h"
#include "live/message_schemas.h"
#include "live/peer_marks.h"
#include "live/request_batch.h"
#include "live/route_plan.h"

namespace varpulis::live {
namespace {

/// The same, ended as decoders want it.
std::shared_ptr<const std::string> padded(std::string lines) {
  codec::pad(lines);
  return std::make_shared<const std::string>(std::move(lines));
}

}  // namespace

/// Of an earlier run, which the journal does not have.
void Intake::add_lines(Type& type, std::string lines, EventTime time, EventTime arrival) {
  const std::size_t size = lines.size();
  const std::shared_ptr<const std::string> kept = padded(std::move(lines));
  lines_.push_back({.type = &type,
                    .owner = kept,
                    .text = std::string_view(*kept).substr(0, size),
                    .time = time,
                    .arrival = arrival});
}

/// What is known of a message beside its payload, as far as the program reads it.
std::string Intake::members_of(const catalog::SourceMessage& message) const {
  std::string members;
  if (reads_topics_ && !message.topic.empty()) {
    members = "\"_topic\": ";
    data::append_json_text(members, message.topic);
  }
  if (reads_members_ && !message.members.empty()) {
    if (!members.empty()) members += ", ";
    append_members(members, message.members);
  }
  return members;
}

Intake::Origin* Intake::origin_named(std::string_view connector) const {
  const auto origin = std::ranges::find(
      origins_, connector, [](const std::unique_ptr<Origin>& each) -> std::string_view { return each->connector; });
  return origin == origins_.end() ? nullptr : origin->get();
}

/// `is_reopened`: a checkpoint was taken at this entry, and has the lines that went into the merge.
Intake::Repeats Intake::open_batch(std::uint8_t kind, std::string bytes, std::uint64_t number, bool is_reopened,
                                   const std::shared_ptr<codec::ScanCursor>& scanned) {
  const auto whole = std::make_shared<MessageBatch>(MessageBatch{.kind = kind, .bytes = std::move(bytes)});
  MessageBatchView batch = MessageBatchView::of(kind, whole->bytes);
  if (number == 0 && !before_first_ && !batch.messages.empty()) before_first_ = places();
  last_arrival_ = std::max(last_arrival_, batch.arrival);
  bytes_read_ += whole->bytes.size();
  if (batch.connector == wait_list_connector) {
    std::optional<WaitList> list = WaitList::decode(batch.place);
    VARPULIS_ASSERT(list.has_value());  // checked like every batch: see is_well_formed()
    open_wait_list(std::move(*list), number, {batch.arrival});
    return {};
  }
  // Guests have no connector, and their keys where others have a place.
  TakenKeys::Verdict verdict;
  if (batch.connector.empty()) {
    if (std::optional<HistoryPart> part = HistoryPart::of(batch.part)) {
      open_history(batch, std::move(*part), number);
      return {};
    }
    if (lines_.empty()) keys_.forget_old();
    verdict = keys_.take(batch.place, number);
  } else if (batch.connector != silence_connector) {
    source_places_[{std::string(batch.connector), std::string(batch.part)}] = batch.place;
    for (std::size_t i = 0; batch.part.starts_with(schema::part_prefix) && i < types_.size(); ++i) {
      if (types_[i]->schema_messages) types_[i]->schema_messages->note_stored(batch.part);
    }
  }
  Repeats repeats{.events = 0, .is_conflict = verdict.is_conflict};
  const auto is_repeat = [&](std::uint64_t at) {
    return verdict.is_repeated || verdict.is_conflict ||
           (repeats.events < verdict.repeated.size() && verdict.repeated[repeats.events] == at);
  };
  Origin* const origin = origin_named(batch.connector);
  const bool is_route = origin != nullptr && origin->type == &route_descriptor();
  const std::shared_ptr<const OpenRecords> open_before = copy_of_open_records();
  BatchLines lines;
  const bool is_new_request = origin != nullptr && origin->type == nullptr && verdict.repeated.empty() && !is_repeat(0);
  const bool is_line_per_event = is_new_request && convert_to_lines(kind, whole->bytes);
  if (is_line_per_event) {
    // Only the messages of connectors are searched again, for the origin of a record.
    lines.of(origin, types_[origin->types.front()].get(), batch.arrival).swap(whole->bytes);
    batch.messages = {};
    if (!lines.text.empty() && !lines.text.ends_with("}\n")) {
      const std::size_t last = lines.text.rfind('}'), marks = type_named(std::string(route_input));
      lines.pieces.push_back({.origin = origin,
                              .type = types_[marks].get(),
                              .time = batch.arrival,
                              .begin = last == std::string::npos ? 0 : last + 2});
    }
  } else {
    lines.text.reserve(whole->bytes.size() + codec::Input::padding);
  }
  if (batch.connector == silence_connector)
    open_records_.close_silent(batch.place == final_silence_place ? INT64_MAX : batch.arrival, closing_into(lines));
  if (!types_.empty()) types_.front()->decoding.has_legacy_rules = batch.has_legacy_rules;  // for names_type()
  catalog::SourceMessage message;
  // Messages that follow each other mostly have one topic.
  std::string_view topic;
  std::span<const std::size_t> of_topic;
  for (std::uint64_t at = 0; batch.next(message); ++at) {
    if (batch.connector.empty() && is_request_mark(message.payload)) {
      if (verdict.is_conflict || origin == nullptr) continue;
      const std::size_t type = type_named(std::string(route_input));
      lines.of(origin, types_[type].get(), batch.arrival).append(message.payload.substr(1)) += '\n';
      continue;
    }
    if (is_repeat(at)) {
      ++repeats.events;
      continue;
    }
    if (origin == nullptr) {
      ++strangers_;
      continue;
    }
    if (is_route) {
      lines.of(origin, types_[origin->types.front()].get(), batch.arrival).append(message.payload) += '\n';
      continue;
    }
    // Nothing was written after it came, whatever a clock elsewhere says.
    const std::int64_t time =
        message.time == catalog::SourceMessage::no_time ? batch.arrival : std::min(message.time, batch.arrival);
    if (of_topic.empty() || message.topic != topic) of_topic = types_of_topic(*origin, topic = message.topic);
    bool is_first = true;
    for (const std::size_t each : types_among(of_topic, message.payload)) {
      Type* const type = types_[each].get();
      const bool is_alone = std::exchange(is_first, false);
      if (type->reading && type->reading->joins_lines()) {
        join_lines(
            *type, {.type = type->key(), .connector = origin->connector, .topic = std::string(topic)}, message.payload,
            {.text = {}, .members = members_of(message), .time = time, .arrival = batch.arrival, .is_alone = is_alone},
            lines);
      } else if (type->schema_messages) {
        type->schema_messages->append(lines.of(origin, type, time), lines.parsed, message.payload, members_of(message),
                                      is_alone);
        if (of_topic.size() == 1 && !reads_members_)
          type->schema_messages->append_alike(lines.text, lines.parsed, batch);
      } else {
        type->reader.set_topic(topic);
        type->reader.append(lines.of(origin, type, time), lines.parsed, message.payload, members_of(message), is_alone);
      }
    }
  }
  const std::vector<BatchLines::Piece>& pieces = lines.pieces;
  const std::size_t size = lines.text.size();
  const std::shared_ptr<const std::string> kept = padded(std::move(lines.text));
  if (scanned && is_line_per_event) scanned->text = kept->data();
  const auto parsed = lines.parsed.empty() ? nullptr : std::make_shared<const std::string>(std::move(lines.parsed));
  std::optional<std::deque<Lines>> admitted;  // none: they bypass the merge and the preview
  if (origin != nullptr && !is_reopened && ((origin->type != nullptr && is_merging()) || origin->guard.needs_preview()))
    admitted.emplace();
  const bool holds_clock = merge_->is_waiting() && merge_->wait_list().find(batch.connector) == nullptr;
  std::deque<Lines>& target = admitted ? *admitted : lines_;
  for (std::size_t i = 0; i < pieces.size(); ++i) {
    const std::size_t begin = pieces[i].begin, end = i + 1 < pieces.size() ? pieces[i + 1].begin : size;
    if (begin == end) continue;
    target.push_back({.origin = pieces[i].origin,
                      .type = pieces[i].type,
                      .owner = kept,
                      .batch = bad_records_ || notes_origins_ ? whole : nullptr,
                      .text = std::string_view(*kept).substr(begin, end - begin),
                      .time = EventTime{pieces[i].time},
                      .arrival = EventTime{batch.arrival},
                      .number = number,
                      .has_legacy_rules = batch.has_legacy_rules,
                      .is_guarded = batch.is_guarded,
                      .holds_clock = holds_clock,
                      .open_before = open_before,
                      .parsed = parsed,
                      .scanned = scanned});
  }
  if (admitted)
    admit(*origin, origin->type == nullptr ? std::string_view() : batch.part, batch.breaks_ties, std::move(*admitted));
  return repeats;
}

/// Replaces its parsed records by JSON. That includes those already read: a dead letter is identified by its offset in the text.
void Intake::render_first_batch(std::deque<Lines>& lines) {
  const Lines first = lines.front();
  const char* const begin = static_cast<const std::string*>(first.owner.get())->data();
  std::string json =
      MessageReader::as_json({begin, static_cast<std::size_t>(first.text.data() - begin)}, *first.parsed);
  std::vector<std::size_t> offsets = {json.size()};
  for (std::size_t i = 0; i < lines.size() && lines[i].parsed == first.parsed; ++i)
    offsets.push_back(json.append(MessageReader::as_json(lines[i].text, *first.parsed)).size());
  const std::shared_ptr<const std::string> kept = padded(std::move(json));
  for (std::size_t i = 0; i + 1 < offsets.size(); ++i) {
    lines[i].text = std::string_view(*kept).substr(offsets[i], offsets[i + 1] - offsets[i]);
    lines[i].owner = kept;
    lines[i].parsed = nullptr;
  }
}

/// The types that a message stands for where it names none: one for each `.from` that means it and has another type.
/// They are valid until the next call.
std::span<const std::size_t> Intake::types_of_topic(const Origin& origin, std::string_view topic) {
  static constexpr std::size_t topics_kept_max = 65'536;
  if (origin.type == nullptr) return origin.types;
  if (types_of_topic_.size() >= topics_kept_max) types_of_topic_.clear();
  topic_key_.assign(origin.connector).append(1, '\n').append(topic);
  const auto [known, is_new] = types_of_topic_.try_emplace(topic_key_);
  std::vector<std::size_t>& types = known->second;
  if (!is_new) return types;
  const std::string_view last = topic.substr(topic.find_last_of("/.") + 1);
  const bool is_named = std::ranges::any_of(types_, [last](const auto& type) { return type->name == last; });
  for (std::size_t i = 0; i < origin.subscriptions.size(); ++i) {
    if (origin.type->sources->matches != nullptr && !origin.type->sources->matches(origin.subscriptions[i], topic))
      continue;
    const std::size_t type = is_named ? type_of_source(std::string(last), origin.readings[i]) : origin.types[i];
    if (std::ranges::find(types, type) == types.end()) types.push_back(type);
  }
  if (types.empty()) types.push_back(origin.types.front());
  // The first one reads the records that name their type.
  std::ranges::stable_partition(types, [this](std::size_t type) { return !types_[type]->is_fixed(); });
  return types;
}

/// A message that names its type is read once, and also by each `.from` for which that member is an ordinary field.
std::span<const std::size_t> Intake::types_among(std::span<const std::size_t> of_topic, std::string_view payload) {
  if (of_topic.size() == 1 || !names_type(*types_[of_topic.front()], payload)) return of_topic;
  types_of_message_.assign(1, of_topic.front());
  for (const std::size_t each : of_topic.subspan(1)) {
    Type& type = *types_[each];
    if (type.is_fixed() || (type.decoding.selectable_types && !names_type(type, payload)))
      types_of_message_.push_back(each);
  }
  return types_of_message_;
}

bool Intake::names_type(Type& type, std::string_view payload) {
  const std::optional<std::string_view> json = type.reader.json_of(payload);
  if (!json || type.is_fixed() || type.decoding.ignores_type_members) return false;
  if (has_plain_type_member(*json, !type.decoding.selectable_types)) return true;
  std::string line;
  append_message(line, *json, {});
  const std::shared_ptr<const std::string> kept = padded(std::move(line));
  const char* const begin = kept->data();
  codec::Faults faults({.source = {}});
  codec::JsonRecordDecoder checker(types_.front()->decoding, faults);
  if (!checker.read(begin, begin + kept->find('\n'), nullptr, nullptr)) return true;  // it is reported once
  return codec::has_type_member(type.decoding, begin);
}

}  // namespace varpulis::live
