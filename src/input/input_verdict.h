#pragma once
// What was judged of an input, as it is stored with its place: a later run reads the input alike, and so passes over the same events.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/shared/time/found_times.h"

namespace varpulis::codec {

struct InputVerdict {
  /// By which rules the input was first read. The numbers are stored.
  enum class Rules : std::uint8_t {
    of_0_1 = 1,       // that release stored no verdict
    counts_anew = 2,  // titles, totals and repeated headers are no events
    takes_lists = 3,  // a document with a list gives its elements
    finds_times = 4,  // times are found by their values, logs by their times; input that runs backwards is turned round
    joins_lines =
        5,  // records of several lines, CSV without a header, NaN in JSON: see DecodeOptions::has_legacy_rules
  };
  Rules rules = Rules::joins_lines;
  std::string times;                // InputTimes::save()
  bool is_log = false;              // by its lines, against what its first line looks like
  bool is_turned = false;           // it was sorted with equal times in reverse order
  bool is_container_log = false;    // `lines` that turned out to be CRI
  bool is_typed = false;            // it was read with Conversion::typed
  bool detects_layouts = false;     // log_layout.h applies
  bool is_multiline = false;        // as in DecodeOptions
  std::vector<std::uint64_t>
      record_ends;                  // of multiline input, ascending: offsets at which earlier runs ended a record
  std::optional<FoundTimes> found;  // none: there was no event to judge by
  std::string of_decoder;           // Decoder::verdict()

  std::string table_id, path_in_table;  // of a file in a Delta Lake table
};

[[nodiscard]] std::string to_text(const InputVerdict& verdict);
/// Reads what any release has stored.
[[nodiscard]] InputVerdict input_verdict(std::string_view text);

}  // namespace varpulis::codec
