#pragma once
// Times whose place the user gives, other than by the name of a field: a path, two fields, the declaration of an event.
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "formats/shared/time/own_time.h"
#include "formats/shared/time/time_place.h"

namespace varpulis::codec {

class AskedTimes {
 public:
  /// `options` and `faults` outlive it.
  AskedTimes(const DecodeOptions& options, Faults& faults);

  /// There are none: the format's own rule and the name of a field say it all.
  [[nodiscard]] bool empty() const { return rules_.empty(); }
  /// Looks for the time of a record of that event type, with a function that appends the text of a field or path, or tells that there is
  /// none. Leaves `own` as it is when the record has no place of its own.
  void find(std::string_view event, const std::function<bool(std::string_view field, std::string& text)>& append_text, OwnTime& own);
  /// Whether a field is a part of the time of these events: for formats that have to keep it while they read.
  [[nodiscard]] bool needs(std::string_view event, std::string_view field);

 private:
  struct Rule {
    std::string event;  // empty: all others
    std::vector<TimePlace> places;
    TimeReader reader;
    TimeNeed need = TimeNeed::required;
  };
  [[nodiscard]] Rule* rule_of(std::string_view event);

  const InputTimes& times_;
  std::vector<Rule> rules_;
  std::string text_;  // of the last time
};

}  // namespace varpulis::codec
