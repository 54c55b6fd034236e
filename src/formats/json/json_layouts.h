#pragma once
#include <deque>
#include <unordered_map>
#include <vector>

#include "codec/decoder.h"
#include "formats/json/json_layout.h"
#include "formats/json/json_run.h"
#include "formats/json/known_objects.h"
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
  std::unique_ptr<KnownObjects> objects;  // null: the layout is flat
  JsonRun run;
  MinuteTimes minute;       // of its runs
  std::uint32_t frame = 0;  // in JsonLayouts
};

/// Finds JSON Lines that are laid out like earlier ones: first the frame by a hash of the names, then the type.
class JsonLayouts : public LayoutCredit {
 public:
  static constexpr std::size_t layouts_max = 256;

  /// The layout of the line at the front of `text`, which is at `offset` of the input; null: none that is known. Its values are in values().
  [[nodiscard]] KnownJsonLayout* find(std::string_view text, std::uint64_t offset) {
    if (latest_ == nullptr || !may_look()) return nullptr;
    const bool has_same_frame = frame_changes_ < changes_to_hash && take_apart(*latest_, text, offset);
    KnownJsonLayout* known = has_same_frame ? latest_ : find_frame(text, offset);
    if (has_same_frame) frame_changes_ = 0;
    if (known != nullptr && !known->layout.has_type_of(values_)) known = find_type(*known);
    if (known == nullptr) return refuse(), nullptr;
    marks_.pass(known->layout.marks());
    count_hit();
    return latest_ = known;
  }
  [[nodiscard]] const LineValues& values() const { return values_; }
  /// Of the line that was found, behind the line feed.
  [[nodiscard]] const char* end() const { return end_; }

  /// Keeps the layout of `line`, unless it is known. Forgets all others if there are too many.
  void add(KnownJsonLayout known, std::string_view line, const LineValues& values);
  /// Rows are written elsewhere from now on.
  void forget_types() {
    for (KnownJsonLayout& each : layouts_) each.fields.forget_type();
  }

 private:
  static constexpr int changes_to_hash = 2;  // in a row; then trying the latest frame first is a waste

  [[nodiscard, gnu::always_inline]] bool take_apart(const KnownJsonLayout& known, std::string_view text,
                                                    std::uint64_t offset) {
    const std::uint32_t* const marks = marks_.from(offset, text, known.layout.marks());
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the marks bound the line
    end_ = marks == nullptr ? nullptr : known.layout.take_apart(text.data(), marks_.base(), marks, values_);
    return end_ != nullptr;
  }
  /// Some layout with the frame of the line, which it takes apart.
  [[nodiscard]] KnownJsonLayout* find_frame(std::string_view text, std::uint64_t offset);
  [[nodiscard]] KnownJsonLayout* find_type(const KnownJsonLayout& of_frame);

  std::deque<KnownJsonLayout> layouts_;
  std::unordered_multimap<std::uint64_t, KnownJsonLayout*> by_names_;  // the first layout of each frame
  std::unordered_map<std::uint64_t, KnownJsonLayout*> by_type_;        // by a hash of frame and type
  KnownJsonLayout* latest_ = nullptr;
  int frame_changes_ = 0;
  LineValues values_;
  const char* end_ = nullptr;
  LineMarks marks_;
};

}  // namespace varpulis::codec
