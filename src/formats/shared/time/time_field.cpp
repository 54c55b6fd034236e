#include "formats/shared/time/time_field.h"

#include <algorithm>
#include <tuple>

#include "codec/time_order.h"
#include "formats/shared/time/sampled_field.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

/// Where security logs have their time, in order of preference. Their events are often unordered.
constexpr std::string_view layout_time_fields[] = {
    "published",                                     // Okta
    "stageTimestamp",   "requestReceivedTimestamp",  // Kubernetes
    "activityDateTime", "createdDateTime",
    "eventTimestamp",  // Microsoft Graph, Azure
    "ActivityDateTime", "CreatedDateTime",
    "TimeGenerated",                   // Log Analytics
    "time_iso8601",     "time_local",  // nginx
    "id.time",                         // Google Workspace
};

struct TimeCandidate {
  std::string place;
  TimeName name = TimeName::none;
  std::optional<double> order;  // none: its times are in none

  /// The greater one wins; 0 in front: it is not the time of the events.
  [[nodiscard]] std::tuple<int, double> rank() const {
    return {name == TimeName::usual ? 3 : order ? 2 : name == TimeName::likely ? 1 : 0, order.value_or(0)};
  }
};

class TimeFieldSearch {
 public:
  TimeFieldSearch(std::vector<SampledField> fields, const TimeSpelling& spelling, const InputTimes& times)
      : fields_(std::move(fields)), spelling_(spelling), times_(times) {}

  [[nodiscard]] std::vector<TimeCandidate> candidates() const {
    std::vector<TimeCandidate> all;
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      if (!fields_[i].list.empty()) continue;
      std::optional<TimeCandidate> candidate = with_time_of_day(i);
      if (!candidate) candidate = alone(fields_[i]);
      if (candidate) all.push_back(std::move(*candidate));
    }
    return all;
  }

 private:
  /// Names count at the top only: `header.timestamp` may be the time of anything.
  static TimeName name_of(const SampledField& field) {
    return field.is_nested() ? TimeName::none : time_name(field.name);
  }

  static std::string_view first_text(const SampledField& field) {
    const auto first = std::ranges::find_if_not(field.texts, &std::string::empty);
    return first == field.texts.end() ? std::string_view() : *first;
  }

  [[nodiscard]] std::optional<TimeCandidate> alone(const SampledField& field) const {
    const TimeName name = name_of(field);
    const std::optional<std::vector<EventTime>> times = read(field.texts, name >= TimeName::likely);
    if (!times) return std::nullopt;
    return TimeCandidate{.place = field.path, .name = name, .order = orderliness(*times)};
  }

  /// The field as a date, with a time of day beside it or in a field with a usual name.
  [[nodiscard]] std::optional<TimeCandidate> with_time_of_day(std::size_t number) const {
    const SampledField& date = fields_[number];
    if (first_text(date).find(':') != std::string_view::npos || !may_be_part(date)) return std::nullopt;
    std::vector<std::size_t> partners = {number + 1, number - 1};
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      if (name_of(fields_[i]) == TimeName::usual) partners.push_back(i);
    }
    for (const std::size_t partner : partners) {
      if (partner >= fields_.size() || partner == number || !may_be_part(fields_[partner])) continue;
      const SampledField& clock = fields_[partner];
      std::vector<std::string> texts = date.texts;
      for (std::size_t i = 0; i < texts.size(); ++i) {
        if (!texts[i].empty() && !clock.texts[i].empty()) texts[i] += ' ' + clock.texts[i];
      }
      const std::optional<std::vector<EventTime>> times = read(texts, false);
      if (!times) continue;
      TimeCandidate both{.place = date.path + ',' + clock.path,
                               .name = std::min(name_of(date), name_of(clock)),
                               .order = orderliness(*times)};
      // Times of day that are more often missing than there tell nothing of the order.
      const auto filled = [](const SampledField& field) {
        return std::ranges::count_if(field.texts, std::not_fn(&std::string::empty));
      };
      if (filled(clock) * 2 <= filled(date)) continue;
      if (both.order)
        return TimeCandidate{.place = both.place, .name = std::max(name_of(date), name_of(clock)), .order = both.order};
      if (both.name == TimeName::usual || !is_ordered_alone(date)) return both;
    }
    return std::nullopt;
  }

  [[nodiscard]] bool is_ordered_alone(const SampledField& field) const {
    const std::optional<TimeCandidate> candidate = alone(field);
    return candidate && std::get<0>(candidate->rank()) > 0;
  }

  static bool may_be_part(const SampledField& field) {
    return field.list.empty() && field.path.find(',') == std::string::npos &&
           std::ranges::any_of(first_text(field), is_digit);
  }

  /// The times, if all texts but a few are times: a row of totals is none.
  [[nodiscard]] std::optional<std::vector<EventTime>> read(const std::vector<std::string>& texts,
                                                           bool takes_numbers) const {
    Faults faults({});
    faults.times.written_before = times_.written_before;
    faults.times.reads_zone_names = times_.reads_zone_names;
    TimeReader reader(spelling_, faults.times);
    TimeSample sample;
    const auto may_be_time = [&](const std::string& text) {
      return !text.empty() && (!loose_number(text) || (takes_numbers && is_time_number(text)));
    };
    for (const std::string& text : texts) {
      if (may_be_time(text)) sample.add({.time = reader.read(text), .is_asked = false, .field = {}, .text = text});
    }
    sample.judge(faults);
    if (!faults.times.has_times) return std::nullopt;
    faults.times.last = EventTime::min();
    std::vector<EventTime> times;
    std::size_t others = 0;
    for (const std::string& text : texts) {
      const std::optional<EventTime> time = may_be_time(text) ? reader.read(text) : std::nullopt;
      if (time) times.push_back(faults.times.last = *time);
      else if (!text.empty()) ++others;
    }
    static constexpr std::size_t others_always_allowed = 2, times_for_each_other = 10;
    if (others >= times.size() || others > std::max(others_always_allowed, times.size() / times_for_each_other))
      return std::nullopt;
    return times;
  }

  /// `time: 12` is how long something took, unless an option says how numbers are read.
  [[nodiscard]] bool is_time_number(std::string_view text) const {
    if (spelling_.format || spelling_.unit != TimeUnit::automatic || is_day(text)) return true;
    static constexpr std::int64_t year_2001 = 1'000'000'000 * ns_per_s, year_2100 = 4'102'444'800 * ns_per_s;
    const std::optional<EventTime> time = parse_any_time(text.substr(0, text.find('.')));
    return time && time->ns >= year_2001 && time->ns < year_2100;
  }

  std::vector<SampledField> fields_;
  const TimeSpelling& spelling_;
  const InputTimes& times_;
};

void prefer_layout_time(std::vector<TimeCandidate>& candidates) {
  if (std::ranges::count(candidates, TimeName::usual, &TimeCandidate::name) > 0) return;
  for (const std::string_view place : layout_time_fields) {
    const auto known = std::ranges::find(candidates, place, &TimeCandidate::place);
    if (known == candidates.end()) continue;
    known->name = TimeName::usual;
    return;
  }
}

}  // namespace

std::optional<TimeField> find_time_field(std::span<const SampledEvent* const> events, const TimeSpelling& spelling,
                                         const InputTimes& times, bool detects_layouts) {
  std::vector<TimeCandidate> candidates = TimeFieldSearch(fields_of(events), spelling, times).candidates();
  if (detects_layouts) prefer_layout_time(candidates);
  const auto best = std::ranges::max_element(candidates, {}, &TimeCandidate::rank);
  if (best == candidates.end() || std::get<0>(best->rank()) == 0) return std::nullopt;
  TimeField field{.place = best->place, .others = {}};
  for (const TimeCandidate& other : candidates) {
    if (&other != &*best) field.others.push_back(other.place);
  }
  return field;
}

}  // namespace varpulis::codec
