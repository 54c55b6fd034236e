#include "live/intake.h"

#include <algorithm>
#include <chrono>
#include <cstring>

#include "base/time.h"
#include "data/text.h"
#include "formats/json/scanned_lines.h"
#include "input/record_source.h"
#include "live/history_part.h"
#include "live/intake_merge.h"
#include "live/intake_port.h"
#include "live/message_schemas.h"
#include "live/peer_marks.h"
#include "live/redacted_connectors.h"
#include "live/route_plan.h"
#include "live/route_records.h"
#include "sema/input_settings.h"

namespace varpulis::live {
namespace {

std::size_t lines_in(std::string_view text) { return static_cast<std::size_t>(std::ranges::count(text, '\n')); }

/// Applies the clock guard to the marks that a task gets. False: the record must not be decoded.
bool screen_route_record(std::string_view record, ClockGuard& guard, data::EpochBuilder& builder) {
  if (const std::optional<EventTime> time = route_peer_time(record)) {
    builder.set_guard(nullptr);
    return guard.trusts_peer(*time);
  }
  const std::optional<EventTime> trusted = route_outlier(record);
  if (trusted) guard.expect_outlier(*trusted);
  return !trusted;
}

}  // namespace

Intake::Type::Type(std::string type, MessageReadingPtr how, const Options& options, codec::DecodeOptions decode_options)
    : name(std::move(type)),
      reading(std::move(how)),
      decoding(std::move(decode_options)),
      faults({.source = name, .sink = options.input.bad_records, .strict = options.input.strict, .time_use = options.input.decode.time_use}),
      decoder(decoding, faults),
      reader(reading, name, decoding) {}

Intake::Intake(Clock& clock, Options options)
    : clock_(clock),
      options_(std::move(options)),
      merge_(std::make_unique<SplitMerge>()),
      splits_(std::make_unique<SplitTracker>(options_.waiting_bytes_max / 4)) {
  if (options_.input.bad_records == nullptr) return;
  bad_records_ = with_origins(*options_.input.bad_records);
  options_.input.bad_records = bad_records_.get();
}

Intake::~Intake() {
  // What is in the journal is safe, although it was not read: the next run does.
  if (!kept_.empty() && keeps() && options_.journal->sync()) confirm_kept();
  if (options_.journal != nullptr) options_.journal->forget(*this);
  // Sources go first: their threads use the rest.
  for (const std::unique_ptr<Origin>& origin : origins_) origin->source.reset();
}

Result<std::unique_ptr<Intake>> Intake::open(const plan::Plan& plan, const catalog::Catalog& catalog, Clock& clock, Options options) {
  std::unique_ptr<Intake> intake(new Intake(clock, std::move(options)));
  VARPULIS_CHECK(intake->add_origins(plan, catalog));
  return intake;
}

Result<void> Intake::add_origins(const plan::Plan& plan, const catalog::Catalog& catalog) {
  VARPULIS_TRY(decoding_, codec::RecordSource::compiled(options_.input));
  decoding_.is_utf8 = true;
  for (const sema::BoundSource& source : plan.sources) {
    const catalog::ConnectorDescriptor* const type =
        source.type == route_type ? &route_descriptor() : catalog.connector(source.type);
    if (type == nullptr || type->sources == nullptr) {
      return Error(ErrorCode::unsupported,
                   fmt::format("connector {} has type {}, which this release cannot use as a source. Hint: `varpulis "
                               "connector list` shows which types can read",
                               source.connector, source.type));
    }
    auto origin = std::ranges::find(origins_, source.connector, [](const std::unique_ptr<Origin>& each) -> const std::string& { return each->connector; });
    if (origin == origins_.end()) {
      origins_.push_back(std::make_unique<Origin>());
      origin = std::prev(origins_.end());
      (*origin)->connector = (*origin)->statistics.name = source.connector;
      (*origin)->type = type;
    }
    (*origin)->subscriptions.push_back({.connector = source.connector,
                                        .type = source.type,
                                        .parameters = source.parameters,
                                        .formats = &catalog.formats()});
    // Sources that know what a message is can name it.
    (*origin)->subscriptions.back().parameters.emplace_back("event_type", data::Value::text(source.event));
    VARPULIS_TRY(const MessageReadingPtr reading, MessageReading::of((*origin)->subscriptions.back(), options_.input, type->sources->format));
    if (reading && reading->schemas && (reading->schemas->is_framed || reading->format->schemas != nullptr) &&
        std::ranges::count(type->parameters, "schema", &catalog::ConnectorParameter::name) == 0)
      return Error(
          ErrorCode::unsupported,
          fmt::format("connector {}: the type {} does not support schemas. Hint: use a message broker, such as kafka",
                      source.connector, source.type));
    (*origin)->readings.push_back(reading);
    (*origin)->types.push_back(type_of_source(source.event, reading));
  }
  if (options_.takes_guests) {
    origins_.push_back(std::make_unique<Origin>());
    origins_.back()->types.push_back(type_of_source("Event", nullptr));  // of none: they name theirs
  }
  limit_prefetch();
  for (std::size_t i = 0; i < origins_.size(); ++i) {
    Origin& origin = *origins_[i];
    origin.port = std::make_unique<Port>(*this, i);
    if (!options_.is_replay && origin.type != nullptr && origin.type != &route_descriptor()) {
      VARPULIS_TRY(origin.source, open_source(*origin.type, origin.subscriptions, options_.host));
    }
  }
  use(plan);
  for (const std::string& connector : options_.protected_inputs) {
    if (Origin* const origin = origin_named(connector)) origin->guard.begin_protected();
  }
  const MutexLock lock(mutex_);
  open_sources_ = origins_.size();
  return {};
}

void Intake::use(const plan::Plan& plan) {
  const std::vector<MergePolicy> policies = merge_policies(plan);
  {
    const MutexLock lock(mutex_);
    splits_->configure(policies);
    expect_tasks(plan);
  }
  merge_->set_lookahead(policies.empty() ? 0 : policies.front().lookahead);
  stray_guard_.configure(plan.input, false);
  for (const std::unique_ptr<Origin>& origin : origins_) {
    const auto policy = std::ranges::find(policies, origin->connector, &MergePolicy::connector);
    origin->is_merged = policy != policies.end() && policy->is_merged;
    origin->guard.configure(sema::input_settings_of(origin->connector, plan.sources, plan.input),
                            origin->type != nullptr);
  }
  reads_topics_ = reads_members_ = false;
  notes_origins_ =
      std::ranges::any_of(plan.stages, [](const plan::Stage& stage) { return stage.settings.event_time.has_value(); });
  types_of_topic_.clear();
  for (const std::string& type : plan.projection.types()) {
    const auto& fields = plan.projection.find(type)->fields;
    reads_topics_ = reads_topics_ || std::ranges::binary_search(fields, "_topic");
    reads_members_ = reads_members_ || std::ranges::any_of(fields, [](std::string_view field) { return field.starts_with('_') && field != "_topic"; });
    // Messages that name no type may be told apart by the last part of their topic.
    static_cast<void>(type_named(type));
  }
  type_selection_ = TypeSelection(plan);
  for (const std::unique_ptr<Type>& type : types_) {
    auto selectable = type_selection_.selectable_types(type->name, type->reading.get());
    if (selectable == type->decoding.selectable_types) continue;
    type->decoding.selectable_types = std::move(selectable);
    // The record layouts that it has learned include their event type.
    type->scanner.reset();
    std::destroy_at(&type->decoder);
    std::construct_at(&type->decoder, type->decoding, type->faults);
  }
}

std::size_t Intake::type_named(const std::string& name, const MessageReadingPtr& reading) {
  const auto is_same = [&](const std::unique_ptr<Type>& type) {
    return type->name == name && (type->reading == nullptr) == (reading == nullptr) && (reading == nullptr || type->reading->mark == reading->mark);
  };
  const auto known = std::ranges::find_if(types_, is_same);
  if (known != types_.end()) return static_cast<std::size_t>(known - types_.begin());
  codec::DecodeOptions own = reading ? reading->decoding : decoding_;
  own.event_type = name;
  own.is_event_type_explicit = false;
  own.selectable_types = type_selection_.selectable_types(name, reading.get());
  types_.push_back(std::make_unique<Type>(name, reading, options_, std::move(own)));
  if (Type& type = *types_.back(); reading && reading->schemas)
    type.schema_messages =
        std::make_shared<SchemaMessages>(*reading->schemas, source_places_, type.reader, type.decoding, type.faults);
  return types_.size() - 1;
}

/// type_named() for a type that reads the messages of a source: its rules for times then apply to other fields too.
std::size_t Intake::type_of_source(const std::string& name, const MessageReadingPtr& reading) {
  const std::size_t type = type_named(name, reading);
  time_parser_.add_input(types_[type]->decoding, types_[type]->faults.times, name);
  return type;
}

/// As a checkpoint names it. Of messages that are written in a way which the program does not know any more only those lines are left that are JSON by now.
std::size_t Intake::type_of_key(const std::string& key) {
  const std::size_t end = std::min(key.find('\t'), key.size());
  for (const std::unique_ptr<Origin>& origin : origins_) {
    const auto known = std::ranges::find_if(origin->readings, [&](const MessageReadingPtr& reading) { return reading && end < key.size() && key.compare(end + 1, std::string::npos, reading->mark) == 0; });
    if (known != origin->readings.end()) return type_named(key.substr(0, end), *known);
  }
  return type_named(key.substr(0, end));
}

std::uint64_t Intake::records_left(std::uint64_t entry) const {
  std::uint64_t left = 0;
  for (const Lines& lines : lines_) left += lines.number == entry ? lines_in(lines.text) : 0;
  return left;
}

Error Intake::lacking(std::string what) {
  lacks_entries_ = true;
  return Error(ErrorCode::invalid_data, std::move(what));
}

Result<void> Intake::begin() {
  if (std::exchange(has_begun_, true) || options_.journal == nullptr) return {};
  if (number_ == 0) lines_left_.reset();
  const std::uint64_t next = options_.journal->next_number();
  if (number_ > 0 && number_ >= next) {
    return lacking(
        fmt::format("the latest checkpoint covers {} journal entries, but the journal has only {}: the journal was "
                    "deleted or replaced "
                    "by an older copy",
                    number_, next - 1));
  }
  const std::uint64_t first = std::max<std::uint64_t>(number_, 1);
  Result<std::unique_ptr<journal::ProgramJournal::Reader>> reader = options_.journal->read_from(first);
  if (!reader && reader.error().code() == ErrorCode::not_found) {
    return lacking(number_ == 0
                       ? "no checkpoint exists, and the journal no longer contains the pipeline's first entries"
                       : fmt::format("the checkpoint resumes from journal entry {}, which no longer exists", number_));
  }
  if (!reader) return lacking(reader.error().message());
  journalled_ = std::move(*reader);
  if (options_.dead_letters != nullptr) VARPULIS_CHECK(options_.dead_letters->recover(first));
  // Answers stand behind the messages that they are about.
  return options_.answers == nullptr ? Result<void>() : options_.answers->go_on_from(std::max(first, first_answers_));
}

Result<bool> Intake::read(data::EpochBuilder& builder, std::size_t positions_max) {
  // A driver that waits in read() calls it regularly, so a gap means that the process was suspended.
  if (options_.input.idle_wait_ms > 0) outages_.confirm(clock_.now());
  Result<bool> has_more = read_events(builder, positions_max);
  builder.set_time_parser(time_parser_.current());
  return has_more;
}

Result<bool> Intake::read_events(data::EpochBuilder& builder, std::size_t positions_max) {
  taking_.first = 0;
  decoded_.clear();
  source_runs_.clear();
  outliers_.clear();
  VARPULIS_CHECK(begin());
  const std::size_t before = builder.positions();
  bool was_alone = false, was_history = false;
  guests_.parts.clear();
  // While it goes to the disk, what has come there is read.
  if (has_started_) review_splits();
  if (has_started_ && !open_records_.empty()) note_silence(false);
  if (has_started_ && lines_.empty()) VARPULIS_CHECK(expire_probations(false));
  if (has_started_) VARPULIS_CHECK(take_waiting());
  while (builder.positions() < positions_max && !builder.full()) {
    const std::optional<std::uint64_t> entry = next_entry();
    const bool is_alone = is_taken_alone(entry.value_or(number_ + 1));
    const bool is_history = !lines_.empty() && lines_.front().history;
    if (builder.positions() > before && (is_alone || was_alone || is_history != was_history)) break;
    was_history = is_history;
    was_alone = is_alone;
    if (!lines_.empty()) {
      VARPULIS_CHECK(is_history ? decode_history(builder, positions_max) : decode(builder, positions_max));
      continue;
    }
    if (entry) {
      VARPULIS_CHECK(decode_merged(builder, positions_max));
      continue;
    }
    if (release_clock(builder)) continue;
    if (journalled_) {
      VARPULIS_TRY(const bool is_there, replay(builder));
      if (is_there) continue;
      journalled_.reset();
    }
    VARPULIS_TRY(const bool is_opened, open_kept(&builder));
    if (is_opened) continue;
    if (builder.positions() > before) break;
    if (options_.is_replay) return false;
    if (!has_started_) VARPULIS_CHECK(begin_new_messages());
    VARPULIS_TRY(const Waiting waiting, wait());
    if (waiting == Waiting::has_ended) {
      if (open_records_.empty() && !probation_ends_at_) return false;
      if (open_records_.empty()) VARPULIS_CHECK(expire_probations(true));
      else note_silence(true);
    }
    if (waiting == Waiting::nothing) break;
    VARPULIS_CHECK(take_waiting());
  }
  return true;
}

Result<bool> Intake::replay(data::EpochBuilder& builder) {
  const Result<std::optional<journal::Entry>> next = journalled_->next();
  if (!next) return lacking(next.error().message());
  const std::optional<journal::Entry>& entry = *next;
  if (!entry) return false;
  if (entry->kind == left_out_entry) {
    for (std::string_view rest = entry->bytes; rest.size() >= sizeof(std::uint64_t); rest.remove_prefix(sizeof(std::uint64_t))) {
      std::uint64_t left = 0;
      std::memcpy(&left, rest.data(), sizeof left);
      options_.left_out.push_back({.entry = entry->number + 1, .left = left});
    }
    number_ = entry->number;
    return true;
  }
  const std::optional<std::uint64_t> left = std::exchange(lines_left_, std::nullopt);
  number_ = entry->number;
  if (!is_input(entry->kind)) return true;
  if (!left || (*left > 0 && !is_first_recorded_)) {
    VARPULIS_CHECK(record_left_out(number_));
    VARPULIS_CHECK(record(entry->kind, entry->bytes));
  }
  if (entry->kind == lost_entry) return true;
  if (entry->kind == end_entry) {
    has_seen_end_ = true;
    end_probations();
    merge_->wait_for({});  // as release_held() did in the recorded run
    return true;
  }
  if (entry->kind == tick_entry) {
    EventTime clock;
    std::memcpy(&clock.ns, entry->bytes.data(), sizeof clock.ns);
    if (!left) end_probations();
    if (left || is_left_out({.entry = number_, .left = 0})) return true;
    note_taking({.entry = number_, .left = 0}, is_taken_alone(number_));
    builder.tick(clock);
    return true;
  }
  if (options_.until && MessageBatchView::of(entry->kind, entry->bytes).arrival > *options_.until) return false;
  // A checkpoint behind all lines of an entry has the open records as that entry has left them.
  const OpenRecords restored = left == 0U ? open_records_ : OpenRecords();
  open_batch(entry->kind, std::string(entry->bytes), number_, left.has_value());
  if (!left) return true;
  if (*left == 0) open_records_ = restored;
  std::uint64_t lines = 0;
  for (const Lines& each : lines_) lines += lines_in(each.text);
  for (std::uint64_t to_pass = lines - std::min(lines, *left); to_pass > 0;) {
    Lines& first = lines_.front();
    for (; to_pass > 0 && !first.text.empty(); --to_pass) first.text.remove_prefix(first.text.find('\n') + 1);
    if (first.text.empty()) lines_.pop_front();
  }
  return true;
}

bool Intake::has_room() {
  const MutexLock lock(mutex_);
  return waiting_bytes_ < options_.waiting_bytes_max;
}

bool Intake::is_taken_alone(std::uint64_t entry) const {
  if (entry == 0) return false;
  const bool is_suspected = entry >= options_.alone_from && entry <= options_.alone_to;
  return is_suspected || std::ranges::find(options_.left_out, entry, &JournalRecord::entry) != options_.left_out.end();
}

bool Intake::is_left_out(const JournalRecord& record) const {
  return std::ranges::any_of(options_.left_out, [&](const JournalRecord& each) { return each.entry == record.entry && (each.left == record.left || each.left == 0); });
}

void Intake::leave_out(Type& type, std::string_view line) const {
  ++type.faults.counts.bad_records;
  if (options_.input.bad_records == nullptr) return;
  options_.input.bad_records->add({.source = type.name,
                                   .line = 1,
                                   .offset = 0,
                                   .cause = "the record was skipped because the pipeline failed while processing it",
                                   .raw = line.substr(0, line.find('\n'))});
}

void Intake::note_taking(const JournalRecord& record, bool is_alone) {
  if (record.entry == 0) return;
  // The merge alternates between entries. Most records change nothing, and atomic stores are slow.
  if (taking_.first == 0 || record.entry > taking_.last) taking_.last = record.entry;
  if (taking_.first == 0 || record.entry < taking_.first) taking_.first = record.entry;
  if (taking_.left != record.left) taking_.left = record.left;
  if (taking_.is_alone != is_alone) taking_.is_alone = is_alone;
}

void Intake::note_source_run(const Origin* origin, std::uint64_t first, std::uint64_t count) {
  if (origin == nullptr || count == 0) return;
  SourceRun* const last = source_runs_.empty() ? nullptr : &source_runs_.back();
  if (last != nullptr && last->connector.data() == origin->connector.data() && last->first + last->count == first)
    last->count += count;
  else source_runs_.push_back({.connector = origin->connector, .first = first, .count = count});
}

void Intake::note_guests(const Guests::Part& part) {
  Guests::Part* const last = guests_.parts.empty() ? nullptr : &guests_.parts.back();
  if (last == nullptr || last->call != part.call || last->end != part.begin) return guests_.parts.push_back(part);
  last->end = part.end;
  last->bad_records += part.bad_records;
  last->repeats.events += part.repeats.events;
  last->repeats.is_conflict = last->repeats.is_conflict || part.repeats.is_conflict;
}

/// Line by line it is known which one is refused.
bool Intake::is_read_by_line(const Lines& lines) const {
  return is_taken_alone(lines.number) || (options_.input.strict && lines.number > 0);
}

Result<void> Intake::decode(data::EpochBuilder& builder, std::size_t positions_max) {
  Lines& lines = lines_.front();
  std::string_view text = lines.text;
  if (is_read_by_line(lines)) {
    if (lines.parsed) render_first_batch(lines_);
    text = lines.text.substr(0, lines.text.find('\n') + 1);
    if (next_record_.entry != lines.number) next_record_ = {.entry = lines.number, .left = records_left(lines.number)};
  }
  VARPULIS_TRY(const std::size_t used, decode_text(lines, text, builder, positions_max));
  if (used == 0 && lines.parsed) render_first_batch(lines_);
  lines.text.remove_prefix(used);
  if (!lines.text.empty()) return {};
  // Marks divide a piece of a request into several Lines.
  const bool continues = lines_.size() > 1 && lines_[1].guest == lines.guest && lines_[1].following == lines.following;
  if (lines.guest > 0 && !continues) guests_.read = lines.guest - lines.following;
  if (lines.meter && lines.type->name == route_input)
    lines.meter->event_time = route_record_time(text.substr(0, text.find('\n')));
  else if (lines.meter && lines.type->faults.times.last != EventTime::min())
    lines.meter->event_time = lines.type->faults.times.last.ns;
  lines_.pop_front();
  return {};
}

/// `text` is a prefix of the lines. Returns the bytes that were used.
Result<std::size_t> Intake::decode_text(Lines& lines, std::string_view text, data::EpochBuilder& builder,
                                        std::size_t positions_max) {
  Type& type = *lines.type;
  const bool is_alone = is_taken_alone(lines.number), is_by_line = is_read_by_line(lines);
  const JournalRecord record{.entry = lines.number, .left = is_by_line ? next_record_.left : 0};
  note_taking(record, is_alone);
  std::size_t used = text.size();
  const std::uint64_t bad_before = type.faults.counts.bad_records;
  const std::uint32_t positions_before = builder.positions();
  if (text.empty()) {
    // All of its events were repeats.
  } else if (is_alone && is_left_out(record)) {
    leave_out(type, text);
  } else {
    type.decoding.has_legacy_rules = lines.has_legacy_rules;
    type.faults.times.arrival = lines.time;
    ClockGuard& guard = guard_of(lines);
    type.faults.times.not_after = guard.limit(lines.arrival);
    type.faults.times.ahead_max = guard.ahead_max();
    if (type.reading) type.faults.times.written_before = lines.arrival;  // texts without a year are of the last one
    const std::uint64_t first = builder.next_position();
    const EventTime clock = builder.clock();
    guard.expect({.at = lines.arrival, .written = lines.time}, builder);
    builder.set_guard(lines.is_guarded && lines.origin != nullptr ? &guard : nullptr);
    used = read_lines(type, lines, text, builder, positions_max);
    builder.set_guard(nullptr);
    const std::size_t outliers_before = outliers_.size();
    for (const ClockGuard::Outlier& each : guard.take_outliers())
      outliers_.push_back({.connector = lines.origin->connector, .event = each});
    if (lines.holds_clock || passed_time_) limit_clock(builder, positions_before, clock, lines.holds_clock);
    note_source_run(lines.origin, first, builder.next_position() - first);
    if (notes_origins_ || outliers_.size() > outliers_before) {
      decoded_.push_back({.lines = lines, .first = first, .count = builder.next_position() - first});
      decoded_.back().lines.text = text.substr(0, used);
    }
    if (type.faults.stop()) {
      if (lines.number > 0) refused_ = record;
      return *type.faults.stop();
    }
  }
  const std::uint64_t bad_records = type.faults.counts.bad_records - bad_before;
  if (lines.origin != nullptr) lines.origin->statistics.bad_records += bad_records;
  if (lines.guest > 0)
    note_guests({.call = lines.guest,
                 .begin = positions_before,
                 .end = builder.positions(),
                 .bad_records = bad_records,
                 .repeats = std::exchange(lines.repeats, {})});
  if (is_by_line && used == text.size()) --next_record_.left;
  return used;
}

/// Returns the bytes that were used.
std::size_t Intake::read_lines(Type& type, const Lines& lines, std::string_view text, data::EpochBuilder& builder, std::size_t positions_max) const {
  if (type.name == route_input) {
    const std::string_view record = text.substr(0, text.find('\n'));
    if (lines.origin != nullptr && !screen_route_record(record, lines.origin->guard, builder)) return record.size() + 1;
    const Result<void> decoded = decode_route_record(record, builder);
    if (!decoded) type.faults.bad(type.faults.counts.events + 1, 0, decoded.error().message(), record);
    else if (is_route_row(record)) ++type.faults.counts.events;
    return record.size() + 1;
  }
  if (lines.parsed && type.schema_messages) {
    const std::size_t first = builder.positions();
    const std::size_t used = SchemaMessages::decode(text, lines.parsed, builder, positions_max);
    for (std::size_t i = first; i < builder.positions(); ++i) type.decoder.skip_line();
    return used;
  }
  if (lines.parsed) {
    std::size_t used = 0;
    for (; builder.positions() < positions_max && !builder.full(); used = text.find('\n', used) + 1) {
      const std::string_view record = MessageReader::parsed_record(text.substr(used), *lines.parsed);
      if (record.empty() || !type.parsed_decoder.decode(record, builder)) break;
      type.decoder.skip_line();
    }
    return used;
  }
  if (text.starts_with(MessageReader::bad_mark)) {
    const std::size_t end = text.find('\n');
    const MessageReader::BadRecord record = MessageReader::read_bad_record(text.substr(0, end));
    type.faults.bad(type.faults.counts.events + type.faults.counts.bad_records + 1, 0, record.cause, record.raw);
    return end + 1;
  }
  static constexpr char behind_line[] = {'\n', MessageReader::bad_mark};
  if (type.reading) text = text.substr(0, std::min(text.find(std::string_view(behind_line, 2)), text.size() - 1) + 1);
  const codec::Chunk chunk{.bytes = text, .is_last = true, .owner = &lines.owner};
  if (lines.scanned) return type.decoder.decode_scanned(chunk, *lines.scanned, builder, positions_max);
  return type.decoder.decode(chunk, builder, positions_max);
}

codec::ReadCounts Intake::counts() const {
  codec::ReadCounts total = counts_before_;
  for (const std::unique_ptr<Type>& type : types_) total += type->faults.counts;
  return total;
}

std::vector<codec::Finding> Intake::findings() const {
  std::vector<codec::Finding> all;
  for (const std::unique_ptr<Type>& type : types_) codec::add_findings(all, type->faults.findings());
  return all;
}

Intake::Statistics Intake::statistics() {
  Statistics statistics;
  const std::int64_t now = clock_.date();
  const MutexLock lock(mutex_);
  for (const std::unique_ptr<Origin>& origin : origins_) {
    Statistics::Connector& connector = statistics.connectors.emplace_back(origin->statistics);
    connector.waiting = origin->statistics.messages - origin->opened;
    for (const Lines& lines : lines_) connector.waiting += lines.origin == origin.get() ? lines_in(lines.text) : 0;
  }
  statistics.waiting_bytes = waiting_bytes_;
  for (const MessageBatch& batch : batches_) statistics.waiting_bytes += batch.bytes.size();
  statistics.waiting_bytes += kept_bytes_;
  const std::string* counted = nullptr;
  for (const Lines& lines : lines_) {
    statistics.waiting_bytes += lines.text.size();
    if (lines.parsed && std::exchange(counted, lines.parsed.get()) != lines.parsed.get())
      statistics.waiting_bytes += counted->size();
  }
  if (!lines_.empty()) statistics.behind_ns = now - lines_.front().arrival.ns;
  else if (!kept_.empty() && !kept_.front().tick) statistics.behind_ns = now - MessageBatchView::of(kept_.front().batch.kind, kept_.front().batch.bytes).arrival;
  else if (!waiting_.empty()) statistics.behind_ns = now - MessageBatchView::of(waiting_.front().kind, waiting_.front().bytes).arrival;
  add_split_statistics(statistics);
  statistics.behind_ns = std::max<std::int64_t>(statistics.behind_ns, 0);  // the clock may have been set back since
  return statistics;
}

std::vector<std::string> Intake::news() {
  const MutexLock lock(mutex_);
  return std::exchange(news_, {});
}

}  // namespace varpulis::live
