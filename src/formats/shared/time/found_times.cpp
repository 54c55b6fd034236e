#include "formats/shared/time/found_times.h"

#include <algorithm>
#include <map>

#include "codec/zone_name.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/time/sampled_field.h"
#include "formats/shared/time/time_column.h"
#include "formats/shared/time/time_field.h"
#include "formats/shared/time/time_place.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

using SampledEvents = std::vector<const SampledEvent*>;

/// The options, beside the place, with which a text is read as a time. No result: it does not look like one.
std::optional<std::string> options_to_read(const std::string& text, TimeName name, bool is_needed) {
  static constexpr double number_min = 1e8;  // milliseconds of a day or so; smaller ones tell how long something took
  if (const std::optional<Number> number = loose_number(text)) {
    const double value = number->is_integer ? static_cast<double>(number->as_integer()) : number->as_real();
    const bool may_be =
        (name == TimeName::usual && is_needed) || (name != TimeName::none && (value >= number_min || is_day(text)));
    return may_be ? std::optional(std::string()) : std::nullopt;
  }
  if (std::ranges::none_of(text, is_digit)) return std::nullopt;
  if (read_with_zone_name(text)) return std::string();
  if (const std::string formats = is_digit(text.front()) ? usual_formats_of(text) : std::string(); !formats.empty())
    return " --time-format " + formats;
  return name >= TimeName::likely ? std::optional(std::string(" and --time-format")) : std::nullopt;
}

/// The value of an option as a shell takes it.
std::string option_value(std::string_view value) {
  if (value.find_first_of(" \t'\"`\\$&;|<>(){}*?#~!") == std::string_view::npos) return std::string(value);
  std::string quoted = "'";
  for (const char c : value) quoted += c == '\'' ? std::string_view("'\\''") : std::string_view(&c, 1);
  return quoted + '\'';
}

/// "if it is in `a.ts`, add --time-field a.ts; if in ...", for the likeliest few; empty: no field looks like a time. `records` is the list that
/// the events are taken from, as --records names it, or empty. Where a time `is_needed`, small numbers with a usual name are named too.
std::string time_hints(const SampledEvents& events, std::string_view records, bool is_needed) {
  static constexpr std::size_t hints_max = 4;
  std::vector<SampledField> fields = fields_of(events);
  std::ranges::stable_sort(fields, std::greater(),
                           [](const SampledField& field) { return time_name(field.name) >= TimeName::likely; });
  std::string hints;
  std::size_t count = 0;
  for (const SampledField& field : fields) {
    const auto first = std::ranges::find_if_not(field.texts, &std::string::empty);
    const std::optional<std::string> options =
        first == field.texts.end() ? std::nullopt : options_to_read(*first, time_name(field.name), is_needed);
    if (!options) continue;
    if (++count > hints_max) continue;
    std::string path = field.path, list;
    if (!field.list.empty()) {
      path = fmt::format("{}.{}", field.list, field.path);
      const std::string_view joint = records.empty() ? "" : records.ends_with("[]") ? "." : "[].";
      list = fmt::format("--records {} ", option_value(fmt::format("{}{}{}", records, joint, field.list)));
    }
    hints += fmt::format("{} `{}`, add {}--time-field {}{}", hints.empty() ? "if the timestamp is in" : "; if in", path,
                         list, option_value(field.path), *options);
  }
  return count > hints_max ? fmt::format("{}; {} more fields look like timestamps", hints, count - hints_max) : hints;
}

/// Without the types whose declaration says where their time is.
SampledEvents undeclared_events(const EventSample& sample, const DecodeOptions& options) {
  SampledEvents events;
  for (const SampledEvent& event : sample.events()) {
    if (declared_time_of(options, event.type) == nullptr) events.push_back(&event);
  }
  return events;
}

bool has_time_place(const SampledEvents& events, const std::string& place) {
  const std::string first_part = TimePlace(place).parts().front();
  return std::ranges::any_of(
      fields_of(events), [&](const SampledField& field) { return field.path == place || field.path == first_part; });
}

FoundTimes find_time_fields(const EventSample& sample, const DecodeOptions& options, Faults& faults) {
  const SampledEvents events = undeclared_events(sample, options);
  const std::optional<TimeField> field =
      find_time_field(events, options.time_spelling(), faults.times, options.detects_layouts);
  if (!field) return {};
  FoundTimes found{.field = field->place, .by_type = {}, .in_line = {}};
  std::string text = fmt::format("{}: reading event time from `{}` (equivalent to --time-field {})", faults.source(),
                                 field->place, option_value(field->place));
  std::vector<std::string> others = field->others;
  std::map<std::string, SampledEvents> by_type;
  for (const SampledEvent* const event : events) by_type[event->type].push_back(event);
  for (const auto& [type, of_type] : by_type) {
    if (by_type.size() == 1 || has_time_place(of_type, found.field)) continue;
    const std::optional<TimeField> own = find_time_field(of_type, options.time_spelling(), faults.times);
    if (!own) continue;
    found.by_type.emplace_back(type, own->place);
    std::erase(others, own->place);
    text += fmt::format(", and for `{}` from `{}`", type, own->place);
  }
  if (!others.empty()) text += fmt::format("; other timestamp fields: `{}`", fmt::join(others, "`, `"));
  faults.tell("time-field " + found.field, text + ". Use --time-field to select another field, or none",
              Severity::note);
  return found;
}

FoundTimes find_times_in_lines(const EventSample& sample, const DecodeOptions& options, Faults& faults) {
  const std::optional<LogTimeForm> form = judge_log_times(sample.lines(), options.time_format.get());
  if (!form) return {};
  for (const std::string& line : sample.lines()) {
    const std::optional<LineTime> time = first_time_in(line, options.time_format.get());
    if (!time || time->form.place != form->place || time->form.kind != form->kind) continue;
    const std::string_view text = time_in_line(line, *form, options.time_format.get());
    // Plain times in front, and those that the user has described, need no word.
    if (text == time_in_front_of(line) || form->kind == LogTimeForm::Kind::told ||
        form->kind == LogTimeForm::Kind::unknown)
      break;
    faults.tell("time-in-line",
                fmt::format("{}: reading each line's timestamp at the position of `{}`{}. Use --time-format for "
                            "another format, or --time-field none to "
                            "recognize only a plain leading timestamp",
                            faults.source(), excerpt(text),
                            form->kind == LogTimeForm::Kind::time_of_day
                                ? "; the timestamp has no date, so days are counted from 1970-01-01"
                                : ""),
                Severity::note);
    break;
  }
  return {.field = {}, .by_type = {}, .in_line = form};
}

}  // namespace

void FoundTimes::tell_decoders(DecodeOptions& options) const {
  options.time_in_line = in_line;
  if (field.empty()) return;
  options.time_field = field;
  options.is_time_found = true;
  for (const auto& [type, place] : by_type)
    options.declared_times.push_back({.event = type, .field = place, .spelling = options.time_spelling()});
}

FoundTimes find_times(const EventSample& sample, const DecodeOptions& options, Faults& faults) {
  if (!sample.lines().empty()) return find_times_in_lines(sample, options, faults);
  return sample.has_times() ? FoundTimes() : find_time_fields(sample, options, faults);
}

void tell_lack_of_times(const EventSample& sample, const DecodeOptions& options, Faults& faults) {
  const bool is_log = !sample.lines().empty();
  if (sample.has_times() || (sample.events().empty() && !is_log)) return;
  if (sample.has_unread_times()) {
    // Such a time has a warning of its own, which then comes early.
    for (const Finding& finding : sample.findings()) {
      if (finding.topic != "time" || options.time_use.empty()) continue;
      faults.tell_first(finding.topic, fmt::format("{}. Time does not advance for {}", finding.text, options.time_use));
    }
    return;
  }
  SampledEvents events;
  for (const SampledEvent& event : sample.events()) events.push_back(&event);
  const std::string hints =
      time_hints(events, options.records ? options.records->text() : std::string(), !options.time_use.empty());
  const std::string lack = fmt::format("{}: no event has a timestamp, so all are dated 1970-01-01", faults.source());
  if (!options.time_use.empty()) {
    const std::string_view remedy = is_log ? "specify the timestamp format with --time-format"
                                           : "add a `timestamp` field, or select an existing field with --time-field";
    faults.tell_first("no-time", fmt::format("{}, and time does not advance for {}. Hint: {}", lack, options.time_use,
                                             hints.empty() ? remedy : hints));
  } else if (!hints.empty()) {
    faults.tell("no-time", fmt::format("{}; {}", lack, hints), Severity::note);
  }
}

}  // namespace varpulis::codec
