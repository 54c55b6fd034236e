#include "codec/time_hints.h"

#include <algorithm>

#include "codec/sampled_field.h"
#include "codec/time_sample.h"
#include "codec/zone_name.h"

namespace varpulis::codec {
namespace {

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

}  // namespace

std::string option_value(std::string_view value) {
  if (value.find_first_of(" \t'\"`\\$&;|<>(){}*?#~!") == std::string_view::npos) return std::string(value);
  std::string quoted = "'";
  for (const char c : value) quoted += c == '\'' ? std::string_view("'\\''") : std::string_view(&c, 1);
  return quoted + '\'';
}

std::string time_hints(std::span<const SampledEvent* const> events, std::string_view records, bool is_needed) {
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
    hints += fmt::format("{} `{}`, add {}--time-field {}{}", hints.empty() ? "if it is in" : "; if in", path, list,
                         option_value(field.path), *options);
  }
  return count > hints_max ? fmt::format("{}; {} more fields look like times", hints, count - hints_max) : hints;
}

}  // namespace varpulis::codec
