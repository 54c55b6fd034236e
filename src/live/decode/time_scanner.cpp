#include "live/decode/time_scanner.h"

#include "codec/padding.h"
#include "live/decode/message_reading.h"
#include "live/decode/message_schemas.h"

namespace varpulis::live {

void TimeScanner::begin_batch(EventTime arrival, EventTime not_after, std::optional<std::int64_t> previous) {
  faults_ = codec::Faults({.source = {}});
  faults_.times.load(decoder_times_.save());
  faults_.times.written_before = arrival;
  faults_.times.not_after = not_after;
  if (previous) faults_.times.last = EventTime{*previous};
}

void TimeScanner::scan(std::string_view lines, const std::string* parsed, EventTime default_time,
                       std::vector<std::int64_t>& times) {
  faults_.times.arrival = default_time;
  if (parsed == nullptr) return scan_json(lines, times);
  for (; !lines.empty(); lines.remove_prefix(lines.find('\n') + 1)) {
    std::optional<EventTime> time;
    if (lines.starts_with(SchemaMessages::mark)) time = SchemaMessages::peek_time(lines, *parsed, faults_.times);
    else if (const auto record = MessageReader::parsed_record(lines, *parsed); !record.empty())
      time = parsed_.peek_time(record);
    if (!time) break;
    faults_.times.last = *time;
    times.push_back(checked(*time));
  }
  if (lines.empty()) return;
  std::string json = MessageReader::as_json(lines, *parsed);
  const std::size_t size = json.size();
  codec::pad(json);
  scan_json(std::string_view(json).substr(0, size), times);
}

void TimeScanner::scan_json(std::string_view lines, std::vector<std::int64_t>& times) {
  const std::shared_ptr<const void> no_owner;
  records_.clear();
  static_cast<void>(text_.scan({.bytes = lines, .is_last = true, .owner = &no_owner}, records_, SIZE_MAX, true));
  auto record = records_.begin();
  while (!lines.empty()) {
    const bool is_json = lines.starts_with('{');
    // The record saves a second search for the end of its line.
    const bool has_record = record != records_.end() && record->body.begin() == lines.begin();
    times.push_back(has_record && is_json ? checked(record->time) : no_event);
    lines.remove_prefix(lines.find('\n', has_record ? record->body.size() : 0) + 1);
    while (record != records_.end() && record->body.begin() < lines.begin()) ++record;
  }
}

void TimeScanner::end_batch() {
  if (decoder_times_.order != DateOrder::unknown || faults_.times.order == DateOrder::unknown) return;
  if (!faults_.wants("date-order")) return;  // a guess, which the decoder has to report
  decoder_times_.order = faults_.times.order;
  decoder_times_.is_judged = decoder_times_.has_times = true;
}

}  // namespace varpulis::live
