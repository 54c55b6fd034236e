#include "formats/shared/time/asked_time.h"

#include <algorithm>
#include <utility>

#include "data/any_case.h"
#include "formats/shared/time/time_column.h"

namespace varpulis::codec {

AskedTimes::AskedTimes(const DecodeOptions& options, Faults& faults) : times_(faults.times) {
  for (const DeclaredTime& declared : options.declared_times) {
    std::vector<TimePlace> places;
    if (!declared.field.empty()) places.emplace_back(declared.field);
    for (const std::string_view field : own_time_fields) {
      if (declared.field.empty() && declared.need != TimeNeed::none) places.emplace_back(std::string(field));
    }
    rules_.push_back({.event = event_pattern(declared),
                      .places = std::move(places),
                      .reader = TimeReader(declared.spelling, faults.times),
                      .need = declared.need});
  }
  if (TimePlace place(options.time_field); place.is_composed())
    rules_.push_back({.event = {}, .places = {std::move(place)}, .reader = TimeReader(options.time_spelling(), faults.times)});
}

AskedTimes::Rule* AskedTimes::rule_of(std::string_view event) {
  const auto found = std::ranges::find_if(
      rules_, [event](const Rule& rule) { return rule.event.empty() || data::name_matches(rule.event, event); });
  return found == rules_.end() ? nullptr : &*found;
}

bool AskedTimes::needs(std::string_view event, std::string_view field) {
  const Rule* const rule = rule_of(event);
  return rule != nullptr && std::ranges::any_of(rule->places, [field](const TimePlace& place) {
           return data::name_matches(place.text(), field) ||
                  std::ranges::any_of(place.parts(), [field](const std::string& part) {
                    return part == field || (part.starts_with(field) && part[field.size()] == '.');
                  });
         });
}

void AskedTimes::find(std::string_view event, const std::function<bool(std::string_view, std::string&)>& append_text, OwnTime& own) {
  Rule* const rule = rule_of(event);
  if (rule == nullptr) return;
  const OwnTime ordinary = std::exchange(own, {});
  for (const TimePlace& place : rule->places) {
    text_.clear();
    bool is_there = append_text(place.text(), text_);
    if (!is_there) {
      is_there = true;
      for (const std::string& part : place.parts()) {
        if (!text_.empty()) text_ += ' ';
        is_there = is_there && append_text(part, text_);
      }
    }
    own.field = place.text();
    own.text = is_there ? std::string_view(text_) : std::string_view();
    own.is_declared = !rule->event.empty();
    own.time = is_there ? rule->reader.read(text_) : std::nullopt;
    own.is_asked = own.time.has_value();
    if (is_there) return;
  }
  if (rule->need != TimeNeed::optional) return;
  // A row in arrival order is never rejected for its time.
  own = ordinary.time > times_.not_after ? OwnTime() : ordinary;
}

}  // namespace varpulis::codec
