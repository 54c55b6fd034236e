#include "live/decode/record_decoder.h"

#include <algorithm>

#include "live/backfill.h"
#include "live/decode/message_schemas.h"
#include "live/decode/time_scanner.h"
#include "live/route_records.h"
#include "live/split_meter.h"

namespace varpulis::live {
namespace {

std::string_view without_line_feed(std::string_view text) { return text.substr(0, text.find('\n')); }

/// A replay decodes an entry as the release that journaled it did.
void use_rules_of(const RecordBatch::Header& header, codec::DecodeOptions& options) {
  options.has_legacy_rules = header.has_legacy_rules;
  options.accepts_untimed_rows = header.accepts_untimed_rows;
}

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

/// Returns the bytes that were used. It stops at a line that needs RecordBatch::render().
std::size_t decode_parsed(const RecordText& text, const RecordRun& run, const RecordDecoder::Target& target) {
  MessageType& type = *run.type;
  data::EpochBuilder& builder = target.builder;
  const std::size_t first = builder.positions();
  std::size_t used = 0;
  if (type.schema_messages) {
    used = SchemaMessages::decode(run.text, text.parsed, builder, target.positions_max);
  } else {
    for (; builder.positions() < target.positions_max && !builder.full(); used = run.text.find('\n', used) + 1) {
      const std::string_view record = MessageReader::parsed_record(run.text.substr(used), *text.parsed);
      if (record.empty() || !type.parsed_decoder.decode(record, builder)) break;
    }
  }
  for (std::size_t i = first; i < builder.positions(); ++i) type.decoder.skip_line();
  return used;
}

}  // namespace

void RecordDecoder::configure(const plan::Plan& plan) {
  notes_origins_ =
      std::ranges::any_of(plan.stages, [](const plan::Stage& stage) { return stage.settings.event_time.has_value(); });
}

void RecordDecoder::begin_epoch() {
  origins_.forget_events();
  source_runs_.clear();
  outliers_.clear();
}

std::vector<std::int64_t> RecordDecoder::read_times(const RecordBatch& batch, std::optional<std::int64_t> previous) {
  std::vector<std::int64_t> times;
  times.reserve(batch.runs().size());
  std::vector<TimeScanner*> begun;
  for (const RecordRun& run : batch.runs()) {
    MessageType& type = *run.type;
    if (type.is_route) {
      for (std::string_view rest = run.text; !rest.empty(); rest.remove_prefix(rest.find('\n') + 1))
        times.push_back(route_record_time(without_line_feed(rest)).value_or(TimeScanner::no_event));
      continue;
    }
    if (!type.scanner) type.scanner = std::make_unique<TimeScanner>(type.decoding, type.faults.times);
    if (std::ranges::count(begun, type.scanner.get()) == 0) {
      begun.push_back(type.scanner.get());
      use_rules_of(batch.header, type.decoding);
      type.scanner->begin_batch(batch.header.arrival, clocks_.of(run.input).limit(batch.header.arrival), previous);
    }
    type.scanner->scan(run.text, batch.text()->parsed.get(), run.time, times);
  }
  for (TimeScanner* const scanner : begun) scanner->end_batch();
  return times;
}

/// Only then is it known which record fails.
bool RecordDecoder::is_read_by_line(const RecordBatch& batch) const {
  return isolation_.isolates(batch.header.entry) || (options_.input.strict && batch.header.entry > 0);
}

Result<void> RecordDecoder::decode(RecordBatch& batch, const Target& target) {
  if (batch.header.history) skip_known_history(batch);
  const std::uint64_t history_records = batch.header.history ? batch.records_left() : 0;
  const std::uint32_t first = target.builder.positions();
  if (batch.empty()) {
    isolation_.note({.entry = batch.header.entry, .left = 0}, isolation_.isolates(batch.header.entry));
    note_request(batch, {.begin = first, .end = first});
  } else {
    if (is_read_by_line(batch)) batch.render();
    const RecordRun run = batch.runs().front();
    const std::string_view lines = is_read_by_line(batch) ? first_line(run.text) : run.text;
    VARPULIS_CHECK(consume(batch, lines.size(), target));
    if (batch.empty() && batch.meter) {
      if (run.type->is_route) batch.meter->event_time = route_record_time(without_line_feed(lines));
      else if (run.type->faults.times.last != EventTime::min())
        batch.meter->event_time = run.type->faults.times.last.ns;
    }
  }
  if (batch.empty() && batch.request > 0) requests_.read = batch.request - batch.following;
  if (batch.header.history && options_.backfill != nullptr)
    options_.backfill->note_decoded(history_records - batch.records_left(), target.builder.positions() > first);
  return {};
}

/// A part is judged when it is decoded, so that recovery and a standby reach the same decisions.
void RecordDecoder::skip_known_history(RecordBatch& batch) const {
  const HistoryPart& part = *batch.header.history;
  const std::optional<std::uint64_t> known = options_.backfill == nullptr
                                                 ? std::optional<std::uint64_t>(0)
                                                 : options_.backfill->admit(part, batch.records_left());
  batch.repeats = {.events = known.value_or(0), .is_conflict = !known};
  batch.skip(known && part.kind == HistoryPart::Kind::events ? *known : UINT64_MAX);
}

Result<std::size_t> RecordDecoder::decode_merged(RecordBatch& batch, std::size_t count, std::uint64_t released_by,
                                                 const Target& target) {
  if (is_read_by_line(batch)) {
    batch.render();
    count = 1;
  }
  const std::string_view text = batch.runs().front().text;
  std::size_t lines = 0, bytes = 0;
  for (; lines < count && bytes < text.size(); ++lines) bytes = text.find('\n', bytes) + 1;
  VARPULIS_TRY(const std::size_t used, consume(batch, bytes, target, released_by));
  return used == bytes ? lines : used == 0 ? 0 : count_lines(text.substr(0, used));
}

/// Decodes up to `bytes` of the first run. Returns the bytes that were consumed.
Result<std::size_t> RecordDecoder::consume(RecordBatch& batch, std::size_t bytes, const Target& target,
                                           std::optional<std::uint64_t> released_by) {
  RecordRun run = batch.runs().front();
  run.text = run.text.substr(0, bytes);
  const codec::Faults& faults = run.type->faults;
  const bool is_alone = isolation_.isolates(batch.header.entry);
  const JournalRecord record{.entry = batch.header.entry, .left = is_read_by_line(batch) ? batch.records_left() : 0};
  isolation_.note(record, is_alone);
  const std::uint64_t bad_before = faults.counts.bad_records;
  const std::uint32_t first = target.builder.positions();
  const bool is_skipped = is_alone && isolation_.skips(record);
  origins_.set_current(&batch, released_by);
  const std::size_t used = is_skipped ? skip_record(run) : decode_guarded(batch, run, target);
  origins_.set_current(nullptr, std::nullopt);
  if (!is_skipped && faults.stop()) {
    if (record.entry > 0) refused_ = record;
    return *faults.stop();
  }
  const std::uint64_t bad_records = faults.counts.bad_records - bad_before;
  if (run.input != nullptr) bad_records_[run.input->index] += bad_records;
  note_request(batch, {.begin = first, .end = target.builder.positions(), .bad_records = bad_records});
  if (used == 0) batch.render();
  else batch.consume(used);
  return used;
}

std::size_t RecordDecoder::skip_record(const RecordRun& run) {
  ++run.type->faults.counts.bad_records;
  if (options_.input.bad_records != nullptr) {
    origins_.add({.source = run.type->name,
                  .line = 1,
                  .offset = 0,
                  .cause = "the record was skipped because the pipeline failed while processing it",
                  .raw = without_line_feed(run.text)});
  }
  return run.text.size();
}

std::size_t RecordDecoder::decode_guarded(const RecordBatch& batch, RecordRun run, const Target& target) {
  const RecordBatch::Header& header = batch.header;
  data::EpochBuilder& builder = target.builder;
  ClockGuard& guard = clocks_.of(run.input);
  codec::InputTimes& times = run.type->faults.times;
  use_rules_of(header, run.type->decoding);
  times.arrival = run.time;
  times.not_after = guard.limit(header.arrival);
  times.ahead_max = guard.ahead_max();
  if (run.type->reading) times.written_before = header.arrival;  // decides the year of a date without one

  const std::uint64_t first = builder.next_position();
  guard.expect({.at = header.arrival, .written = run.time}, builder);
  builder.set_guard(header.is_guarded && run.input != nullptr ? &guard : nullptr);
  run.text = run.text.substr(0, decode_lines(batch, run, target));
  builder.set_guard(nullptr);

  const std::uint64_t count = builder.next_position() - first;
  const std::size_t outliers_before = outliers_.size();
  for (const ClockGuard::Outlier& each : guard.take_outliers())
    outliers_.push_back({.connector = run.input->connector, .event = each});
  note_source_run(run.input, first, count);
  if (notes_origins_ || outliers_.size() > outliers_before) origins_.note_events(batch, run, first, count);
  return run.text.size();
}

/// Returns the bytes that were used.
std::size_t RecordDecoder::decode_lines(const RecordBatch& batch, const RecordRun& run, const Target& target) {
  MessageType& type = *run.type;
  codec::ReadCounts& counts = type.faults.counts;
  std::string_view text = run.text;
  if (type.is_route) {
    const std::string_view record = without_line_feed(text);
    if (std::optional<data::WatermarkLimits> limits = route_limits(record)) {
      if (run.input != nullptr) reader_limits_ = {.route = run.input, .limits = std::move(*limits)};
      return record.size() + 1;
    }
    if (run.input != nullptr && !screen_route_record(record, clocks_.of(run.input), target.builder))
      return record.size() + 1;
    const Result<void> decoded = decode_route_record(record, target.builder);
    if (!decoded) type.faults.bad(counts.events + 1, 0, decoded.error().message(), record);
    else if (is_route_row(record)) ++counts.events;
    return record.size() + 1;
  }
  if (batch.text()->parsed) return decode_parsed(*batch.text(), run, target);
  if (text.starts_with(MessageReader::bad_mark)) {
    const MessageReader::BadRecord record = MessageReader::read_bad_record(without_line_feed(text));
    type.faults.bad(counts.events + counts.bad_records + 1, 0, record.cause, record.raw);
    return first_line(text).size();
  }
  static constexpr char bad_line[] = {'\n', MessageReader::bad_mark};
  if (type.reading) text = text.substr(0, std::min(text.find(std::string_view(bad_line, 2)), text.size() - 1) + 1);
  const codec::Chunk chunk{.bytes = text, .is_last = true, .owner = &batch.text()->owner};
  if (batch.scanned) return type.decoder.decode_scanned(chunk, *batch.scanned, target.builder, target.positions_max);
  return type.decoder.decode(chunk, target.builder, target.positions_max);
}

void RecordDecoder::note_source_run(const InputSpec* input, std::uint64_t first, std::uint64_t count) {
  if (input == nullptr || count == 0) return;
  SourceRun* const last = source_runs_.empty() ? nullptr : &source_runs_.back();
  if (last != nullptr && last->connector.data() == input->connector.data() && last->first + last->count == first)
    last->count += count;
  else source_runs_.push_back({.connector = input->connector, .first = first, .count = count});
}

void RecordDecoder::note_request(RecordBatch& batch, RequestPart part) {
  if (batch.request == 0) return;
  part.call = batch.request;
  part.repeats = std::exchange(batch.repeats, {});
  RequestPart* const last = requests_.parts.empty() ? nullptr : &requests_.parts.back();
  if (last == nullptr || last->call != part.call || last->end != part.begin) return requests_.parts.push_back(part);
  last->end = part.end;
  last->bad_records += part.bad_records;
  last->repeats.events += part.repeats.events;
  last->repeats.is_conflict = last->repeats.is_conflict || part.repeats.is_conflict;
}

}  // namespace varpulis::live
