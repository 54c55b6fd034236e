#pragma once
#include <vector>

#include "formats/json/text_decoder.h"
#include "formats/shared/message/parsed_message.h"

namespace varpulis::live {

/// Reads the event times of message lines ahead of their decoder. It counts and reports nothing.
class TimeScanner {
 public:
  /// The time of a line that will be rejected: it must not hold up its split.
  static constexpr std::int64_t no_event = INT64_MIN;

  /// Both are the decoder's, and outlive the scanner.
  TimeScanner(const codec::DecodeOptions& options, codec::InputTimes& decoder_times)
      : decoder_times_(decoder_times), text_(options, faults_), parsed_(options, faults_) {}

  /// Starts from what a checkpoint stores of the decoder, so that recovery reads the same times. `previous` is the time
  /// before the batch in its split, which decides a repeated local hour.
  void begin_batch(EventTime arrival, EventTime not_after, std::optional<std::int64_t> previous);
  /// Appends one time for each line. The lines are padded, and may refer to `parsed`.
  void scan(std::string_view lines, const std::string* parsed, EventTime default_time,
            std::vector<std::int64_t>& times);
  /// Passes on a date order that the batch has proven: the decoder gets too few lines at a time to detect it.
  void end_batch();

 private:
  void scan_json(std::string_view lines, std::vector<std::int64_t>& times);
  [[nodiscard]] std::int64_t checked(EventTime time) const {
    return time > faults_.times.not_after ? no_event : time.ns;
  }

  codec::InputTimes& decoder_times_;
  codec::Faults faults_{{.source = {}}};
  codec::TextDecoder text_;
  codec::ParsedDecoder parsed_;
  std::vector<codec::Record> records_;
};

}  // namespace varpulis::live
