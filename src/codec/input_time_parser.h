#pragma once
// Gives expressions the time format, day/month order and time zone of the inputs.
#include <memory>
#include <string>
#include <vector>

#include "codec/decoder.h"
#include "data/time_parser.h"

namespace varpulis::codec {

/// Maintains the data::TimeParser of a set of inputs.
class InputTimeParser {
 public:
  /// `options` and `times` outlive this object. `type`: of the input's events; empty: options.event_type.
  void add_input(const DecodeOptions& options, const InputTimes& times, std::string type = {});
  /// The parser for what is known of the inputs now: the same object until that changes.
  [[nodiscard]] const std::shared_ptr<const data::TimeParser>& current();

 private:
  struct Watched {
    const DecodeOptions* options = nullptr;
    const InputTimes* times = nullptr;
    std::string type;
    // What a sample decides, as `parser_` has it.
    DateOrder order = DateOrder::unknown;
    bool has_days = false, is_time_found = false;
  };
  std::vector<Watched> inputs_;
  std::shared_ptr<const data::TimeParser> parser_;
};

}  // namespace varpulis::codec
