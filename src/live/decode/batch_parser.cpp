#include "live/decode/batch_parser.h"

#include <fmt/format.h>

#include "codec/input.h"
#include "codec/record_faults.h"
#include "formats/json/scanned_lines.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/schema/framing.h"
#include "live/decode/message_schemas.h"
#include "live/message_lines.h"
#include "live/peer_marks.h"
#include "live/request_batch.h"
#include "live/route_plan.h"

namespace varpulis::live {

RecordBatch BatchParser::parse(MessageBatch batch, const Context& context) {
  const auto whole = std::make_shared<MessageBatch>(std::move(batch));
  RecordBatch records = parse_messages(whole, context);
  records.meter = std::move(whole->meter);
  // A recovered request has no input, because its client is gone.
  if (whole->input && inputs_[*whole->input].is_api()) {
    records.request = whole->last + whole->following;
    records.following = whole->following;
  }
  return records;
}

RecordBatch BatchParser::parse_messages(const std::shared_ptr<MessageBatch>& whole, const Context& context) {
  const MessageBatchView view = whole->view();
  const InputSpec* const input = find_input(inputs_, view.connector);
  RecordBatch::Header header{.connector = std::string(view.connector),
                             .part = std::string(view.part),
                             .input = input,
                             .entry = context.entry,
                             .arrival = {view.arrival},
                             .has_legacy_rules = view.has_legacy_rules,
                             .is_guarded = view.is_guarded,
                             .breaks_ties = view.breaks_ties,
                             .accepts_untimed_rows = view.accepts_untimed_rows,
                             .activity = view.activity};
  TakenKeys::Verdict verdict;
  if (view.connector.empty()) {
    // A request has its keys in place of an offset.
    if (std::optional<HistoryPart> part = HistoryPart::of(view.part))
      return parse_history(view, {.entry = context.entry, .arrival = {view.arrival}, .history = std::move(part)});
    if (context.is_drained) keys_.forget_old();
    verdict = keys_.take(view.place, context.entry);
  } else if (view.connector != silence_connector) {
    offsets_[{header.connector, header.part}] = view.place;
    if (view.part.starts_with(schema::part_prefix)) types_.note_schema(view.part);
  }
  if (!open_records_.empty()) header.open_before = std::make_shared<const OpenRecords>(open_records_);
  types_.use_legacy_rules(view.has_legacy_rules);

  RecordWriter records;
  const bool has_repeats = verdict.is_repeated || verdict.is_conflict || !verdict.repeated.empty();
  if (input != nullptr && input->is_api() && !has_repeats && write_plain_request(*input, *whole, records)) {
    RecordBatch request(std::move(header), std::move(records));
    request.scanned = whole->scanned;
    if (request.scanned && !request.empty()) request.scanned->text = request.text()->lines.data();
    return request;
  }
  if (!view.messages.empty()) records.text().reserve(whole->bytes.size() + codec::Input::padding);
  if (view.connector == silence_connector)
    open_records_.close_silent(view.place == final_silence_place ? INT64_MAX : view.arrival, closing_into(records));
  const Repeats repeats = write_messages(input, view, verdict, records);
  RecordBatch parsed(std::move(header), std::move(records), context.keeps_messages ? whole : nullptr);
  parsed.repeats = repeats;
  parsed.declared_types = std::exchange(declared_types_, {});
  return parsed;
}

RecordBatch BatchParser::parse_history(MessageBatchView messages, RecordBatch::Header header) {
  RecordWriter records;
  for (catalog::SourceMessage message; messages.next(message);) append_message(records.text(), message.payload, {});
  MessageType& type = types_.named("(history)");
  type.decoding.declared_times.clear();  // the client has applied them
  records.begin_run(nullptr, type, messages.arrival, 0);
  return {std::move(header), std::move(records)};
}

/// Reuses the bytes of the batch.
bool BatchParser::write_plain_request(const InputSpec& api, MessageBatch& batch, RecordWriter& records) {
  const std::int64_t arrival = batch.view().arrival;
  if (!convert_to_lines(batch.kind, batch.bytes)) return false;
  std::string& lines = records.lines_for(&api, types_.default_of(api), arrival);
  lines.swap(batch.bytes);
  if (lines.empty() || lines.ends_with("}\n")) return true;
  const std::size_t last_event = lines.rfind('}');
  records.begin_run(&api, types_.named(route_input), arrival, last_event == std::string::npos ? 0 : last_event + 2);
  return true;
}

Repeats BatchParser::write_messages(const InputSpec* input, MessageBatchView messages,
                                    const TakenKeys::Verdict& verdict, RecordWriter& records) {
  Repeats repeats{.events = 0, .is_conflict = verdict.is_conflict};
  const bool is_route = input != nullptr && input->is_route();
  // Consecutive messages mostly have one topic.
  std::string_view topic;
  MessageTypes::List of_topic;
  catalog::SourceMessage message;
  for (std::uint64_t index = 0; messages.next(message); ++index) {
    if (messages.connector.empty() && is_request_mark(message.payload)) {
      if (verdict.is_conflict || input == nullptr) continue;
      records.lines_for(input, types_.named(route_input), messages.arrival).append(message.payload.substr(1)) += '\n';
    } else if (verdict.is_repeated || verdict.is_conflict ||
               (repeats.events < verdict.repeated.size() && verdict.repeated[repeats.events] == index)) {
      ++repeats.events;
    } else if (input == nullptr) {
      ++orphaned_messages_;
    } else if (is_route) {
      records.lines_for(input, types_.default_of(*input), messages.arrival).append(message.payload) += '\n';
    } else {
      if (of_topic.empty() || message.topic != topic) {
        of_topic = types_.of_topic(*input, topic = message.topic);
        if (messages.activity != Activity::none) note_declared(of_topic);
      }
      write_message(*input, of_topic, message, messages, records);
    }
  }
  return repeats;
}

void BatchParser::note_declared(MessageTypes::List types) {
  for (const MessageType* const type : types) {
    if (std::ranges::count(declared_types_, type->name) == 0) declared_types_.push_back(type->name);
  }
}

/// May also take messages from `rest`.
void BatchParser::write_message(const InputSpec& input, MessageTypes::List of_topic,
                                const catalog::SourceMessage& message, MessageBatchView& rest, RecordWriter& records) {
  // No message was written after its arrival, whatever another clock says.
  const std::int64_t time =
      message.time == catalog::SourceMessage::no_time ? rest.arrival : std::min(message.time, rest.arrival);
  bool is_first = true;
  for (MessageType* const type : types_.of_message(of_topic, message.payload)) {
    const bool is_alone = std::exchange(is_first, false);
    std::string members = types_.members_of(message);
    if (MessageType* const tombstone = types_.tombstone_of(*type, input, message.payload)) {
      append_message(records.lines_for(&input, *tombstone, time), message.payload, members);
      continue;
    }
    if (type->reading && type->reading->joins_lines()) {
      join_lines(
          *type, {.type = type->key(), .connector = input.connector, .topic = std::string(message.topic)},
          message.payload,
          {.text = {}, .members = std::move(members), .time = time, .arrival = rest.arrival, .is_alone = is_alone},
          records);
      continue;
    }
    std::string& lines = records.lines_for(&input, *type, time);
    if (type->schema_messages) {
      type->schema_messages->append(lines, records.parsed(), message.payload, members, is_alone);
      if (of_topic.size() == 1 && !types_.reads_members())
        type->schema_messages->append_alike(lines, records.parsed(), rest);
    } else {
      type->reader.set_topic(message.topic);
      type->reader.append(lines, records.parsed(), message.payload, members, is_alone);
    }
  }
}

void BatchParser::join_lines(MessageType& type, const OpenRecords::Key& key, std::string_view payload,
                             const OpenRecords::Record& of_message, RecordWriter& records) {
  const OpenRecords::Close close = closing_into(records);
  std::string_view rest = type.reader.converted(payload);
  do {
    std::string_view text = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), text.size() + 1));
    if (text.ends_with('\r')) text.remove_suffix(1);
    OpenRecords::Record line = of_message;
    line.text = text;
    if (type.reading->words.is_multiline)
      open_records_.add_line(key, std::move(line), type.reader.begins_record(text), type.decoding.limits, close);
    else open_records_.add_container_line(key, std::move(line), type.decoding.limits, close);
  } while (!rest.empty());
}

OpenRecords::Close BatchParser::closing_into(RecordWriter& records) {
  return [this, &records](const OpenRecords::Key& key, const OpenRecords::Record& record, OpenRecords::Ending ending) {
    using enum OpenRecords::Ending;
    MessageType& type = types_.with_key(key.type);
    std::string& lines = records.lines_for(find_input(inputs_, key.connector), type, record.time);
    if (ending == too_long || ending == abandoned) {
      if (record.is_alone)
        MessageReader::append_bad(
            lines, ending == too_long ? codec::record_fault::long_line : "this partial line was never completed",
            record.text);
      return;
    }
    type.reader.append_text(lines, records.parsed(), record.text, record.members, record.is_alone);
    static constexpr std::string_view topic = "multiline-limit";
    if (ending != at_limit || !type.faults.wants(topic)) return;
    type.faults.tell(topic,
                     fmt::format("{}: a multiline record exceeds {} bytes; its remaining lines are separate events",
                                 key.connector, codec::multiline_bytes_max(type.decoding.limits)));
  };
}

}  // namespace varpulis::live
