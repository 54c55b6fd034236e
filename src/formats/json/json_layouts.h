#pragma once
#include <vector>

#include "codec/decoder.h"
#include "formats/json/json_layout.h"
#include "formats/json/json_run.h"
#include "formats/shared/text/known_fields.h"
#include "formats/shared/text/known_layouts.h"
#include "formats/shared/text/line_marks.h"
#include "formats/shared/time/minute_times.h"

namespace varpulis::codec {

/// A layout of JSON Lines with what becomes of their values.
struct KnownJsonLayout {
  JsonLayout layout;
  std::uint8_t form = 0;             // of the record, as its decoder calls it
  std::vector<std::uint32_t> times;  // members that may tell it
  const DeclaredFields* declared = nullptr;
  KnownFields fields;
  JsonRun run;
  MinuteTimes minute;  // of its runs
};

/// Finds JSON Lines that are laid out like earlier ones.
class JsonLayouts : public KnownLayouts<KnownJsonLayout> {
 public:
  /// The layout of the line at the front of `text`, which is at `offset` of the input; null: none that is known. Its values are in values().
  [[nodiscard]] KnownJsonLayout* find(std::string_view text, std::uint64_t offset) {
    return find_if([&](const KnownJsonLayout& known) {
      const std::uint32_t* const marks = marks_.from(offset, text, known.layout.marks());
      if (marks == nullptr) return false;
      end_ = known.layout.take_apart(text.data(), marks_.base(), marks, values_);
      if (end_ == nullptr) return false;
      marks_.pass(known.layout.marks());
      return true;
    });
  }
  [[nodiscard]] const LineValues& values() const { return values_; }
  /// Of the line that was found, behind the line feed.
  [[nodiscard]] const char* end() const { return end_; }

 private:
  LineValues values_;
  const char* end_ = nullptr;
  LineMarks marks_;
};

}  // namespace varpulis::codec
