#pragma once
// The first events of an input, read beforehand to see where they have their time. Nothing is consumed, counted or reported.
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "codec/decoder.h"
#include "data/value.h"
#include "formats/shared/text/record_copier.h"

namespace varpulis::codec {

struct SampledEvent {
  std::string type;
  data::Map fields;
};

class EventSample {
 public:
  using MakeDecoder = std::function<Result<std::unique_ptr<Decoder>>(const DecodeOptions& options, Faults& faults)>;

  /// With `keeps_lines` it gathers the records as they stand, whether they have times or not; else their events, and only until one has a time.
  [[nodiscard]] static Result<std::unique_ptr<EventSample>> open(const DecodeOptions& options, const Faults& of_input,
                                                                 bool keeps_lines, const MakeDecoder& make_decoder);

  /// `chunk` is the input from its beginning, as far as it is there. True: the sample is complete.
  [[nodiscard]] bool take(Chunk chunk);

  /// Whether there was a record, be it a bad one.
  [[nodiscard]] bool has_begun() const { return records_ > 0 || faults_.counts.bad_records > 0; }
  /// Whether a record has a time where the options or the format's own rule say.
  [[nodiscard]] bool has_times() const { return faults_.times.has_times || faults_.times.last != EventTime::min(); }
  /// Whether a record has something there that cannot be read.
  [[nodiscard]] bool has_unread_times() const { return faults_.counts.times_unread > 0; }
  /// What a reader will say of these records.
  [[nodiscard]] std::vector<Finding> findings() const { return faults_.findings(); }
  [[nodiscard]] const std::vector<SampledEvent>& events() const { return events_; }
  [[nodiscard]] const std::vector<std::string>& lines() const { return lines_; }

 private:
  EventSample(DecodeOptions options, std::string source, bool keeps_lines);
  void add_event(const Record& record, const std::shared_ptr<const void>& owner);
  void add_envelope(const Record& record, data::Map& fields);

  DecodeOptions options_;
  bool keeps_lines_;
  Faults faults_;
  std::unique_ptr<Decoder> decoder_;
  data::Projection everything_ = data::Projection::all();
  data::EpochBuilder builder_;
  RecordCopier copier_;
  std::size_t used_ = 0, records_ = 0;
  std::vector<SampledEvent> events_;
  std::vector<std::string> lines_;
};

}  // namespace varpulis::codec
