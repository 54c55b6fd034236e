#include "formats/shared/time/event_sample.h"

#include "codec/json_scanner.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {

EventSample::EventSample(DecodeOptions options, std::string source, bool keeps_lines)
    : options_(std::move(options)),
      keeps_lines_(keeps_lines),
      faults_({.source = std::move(source)}),
      builder_(everything_) {
  options_.is_multiline = false;  // lines are joined by their times, which the sample has yet to find
}

Result<std::unique_ptr<EventSample>> EventSample::open(const DecodeOptions& options, const Faults& of_input,
                                                       bool keeps_lines, const MakeDecoder& make_decoder) {
  std::unique_ptr<EventSample> sample(new EventSample(options, of_input.source(), keeps_lines));
  sample->faults_.times = of_input.times;
  VARPULIS_TRY(sample->decoder_, make_decoder(sample->options_, sample->faults_));
  return sample;
}

bool EventSample::take(Chunk chunk) {
  const std::string_view bytes = chunk.bytes;
  std::vector<Record> records;
  // One record at a time, so that the sample ends at the same one however the input comes.
  while (records_ < TimeSample::records_max && used_ < TimeSample::bytes_max && !faults_.stop()) {
    records.clear();
    chunk.bytes = bytes.substr(used_);
    used_ += decoder_->scan(chunk, records, 1, false);
    if (records.empty()) return chunk.is_last || faults_.stop();
    ++records_;
    if (keeps_lines_) lines_.emplace_back(records[0].body);
    else if (has_times()) break;
    else add_event(records[0], *chunk.owner);
  }
  return true;
}

void EventSample::add_event(const Record& record, const std::shared_ptr<const void>& owner) {
  decoder_->decode_record(record, owner, builder_);
  const data::Epoch epoch = builder_.finish();
  if (epoch.positions == 0) return;
  const data::Rows& rows = epoch.types[epoch.type_of_position[0]];
  events_.push_back({.type = *rows.type, .fields = data::row_as_map(*rows.batch, 0)});
  if (record.body.starts_with('{') && record.body.find("\"data\"") != std::string_view::npos)
    add_envelope(record, events_.back().fields);
}

/// A member beside `data` may hold the time even if the program does not read it.
void EventSample::add_envelope(const Record& record, data::Map& fields) {
  ReadCounts counts;
  JsonScanner scanner(options_.limits, counts);
  scanner.accepts_not_finite = scanner.reads_annotations = true;
  scanner.at = copier_.copy_as_line(record).body.data();
  data::Value object;
  if (!scanner.value(object, 0) || object.kind() != data::Kind::map) return;
  for (const auto& [name, value] : object.as_map().entries()) {
    if (name != "data" && fields.find(name) == nullptr) fields.set(name, value);
  }
}

}  // namespace varpulis::codec
