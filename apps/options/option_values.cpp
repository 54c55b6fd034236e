#include "apps/options/option_values.h"

#include <charconv>
#include <cmath>

#include "base/edit_distance.h"
#include "base/split.h"

namespace varpulis::app {
namespace {

Error usage(std::string message) { return Error(ErrorCode::invalid_argument, std::move(message)); }

/// The unit of a numeric option is in its value name or in its summary.
std::string numeric_option_hint(const Option& option) {
  const std::string_view unit = option.value_name == "MB"     ? " of megabytes"
                                : option.value_name == "DAYS" ? " of days"
                                                              : "";
  return fmt::format("Hint: pass a plain number{}.\n  --{} {}: {}", unit, option.name, option.value_name,
                     option.summary);
}

}  // namespace

const std::vector<Option>& global_options() {
  static const std::vector<Option> options = {
      {.name = "config",
       .letter = 'c',
       .kind = ValueKind::file,
       .value_name = "FILE",
       .environment = "VARPULIS_CONFIG",
       .summary = "Configuration file (YAML or TOML) with options for run, simulate and server; see config-gen"},
      {.name = "help", .letter = 'h', .summary = "Show examples and options"},
      {.name = "version", .letter = 'V', .summary = "Show the version"},
  };
  return options;
}

const Option* find_long_option(const Command* command, std::string_view name) {
  const auto in = [&](const std::vector<Option>& options) -> const Option* {
    for (const Option& option : options) {
      if (option.name == name || std::ranges::find(option.aliases, name) != option.aliases.end()) return &option;
    }
    return nullptr;
  };
  const Option* found = command == nullptr ? nullptr : in(command->options);
  return found != nullptr ? found : in(global_options());
}

std::string unknown_option(const Command* command, std::string_view name) {
  std::vector<std::string> known;
  if (command != nullptr) {
    for (const Option& option : command->options) known.emplace_back(option.name);
  }
  for (const Option& option : global_options()) known.emplace_back(option.name);
  std::string message = fmt::format("unknown option '--{}'", name);
  if (const auto near = nearest_name(name, known)) message += fmt::format(", did you mean '--{}'?", *near);
  return message;
}

Result<void> check_option_value(const Option& option, std::string_view value, std::string_view origin) {
  switch (option.kind) {
    case ValueKind::none:
    case ValueKind::text: return {};
    case ValueKind::file:
    case ValueKind::directory:
      if (value.empty()) return usage(fmt::format("{} requires a path, got an empty string", origin));
      return {};
    case ValueKind::integer: {
      std::int64_t number = 0;
      const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
      if (error != std::errc() || end != value.data() + value.size() || number < option.minimum ||
          number > option.maximum) {
        const bool bounded = option.maximum != std::numeric_limits<std::int64_t>::max();
        return usage(bounded ? fmt::format("{} must be an integer from {} to {}, got '{}'. {}", origin, option.minimum,
                                           option.maximum, value, numeric_option_hint(option))
                             : fmt::format("{} must be an integer of at least {}, got '{}'. {}", origin, option.minimum,
                                           value, numeric_option_hint(option)));
      }
      return {};
    }
    case ValueKind::real: {
      double number = 0;
      const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
      if (error != std::errc() || end != value.data() + value.size() ||
          !(number >= static_cast<double>(option.minimum)) || !(number <= static_cast<double>(option.maximum))) {
        return usage(
            fmt::format("{} must be a number from {} to {}, got '{}'", origin, option.minimum, option.maximum, value));
      }
      return {};
    }
    case ValueKind::duration:
      if (!parse_duration_ns(value))
        return usage(fmt::format("{} must be a duration such as 90s, 5m or 2h, got '{}'", origin, value));
      return {};
    case ValueKind::choice:
      if (std::ranges::find(option.choices, value) == option.choices.end()) {
        const bool is_output_path = option.name == "output" && value.find_first_of("./") != std::string_view::npos;
        // The choice `FILE.parquet` stands for any path with that extension.
        const auto is_path = [&](std::string_view choice) {
          return choice.starts_with("FILE.") && value.ends_with(choice.substr(4));
        };
        if (std::ranges::any_of(option.choices, is_path)) return {};
        return usage(fmt::format(
            "{} must be one of {}, got '{}'{}", origin, fmt::join(option.choices, ", "), value,
            is_output_path ? ". Hint: this option selects a format; to write a file, append `> FILE`" : ""));
      }
      return {};
  }
  return {};
}

std::string Invocation::text(std::string_view option) const {
  const auto found = values_.find(option);
  if (found != values_.end()) return std::string(found->second.back().reveal());
  const Option* described = find_long_option(command, option);
  return described == nullptr ? std::string() : std::string(described->default_value);
}

std::optional<std::string> Invocation::argument_or(std::string_view name) const {
  if (has(name) != positionals.empty()) return std::nullopt;
  return has(name) ? text(name) : positionals.front();
}

std::vector<std::string> Invocation::items(std::string_view name) const {
  std::vector<std::string> found;
  for (const std::string& list : all(name)) {
    for (const std::string_view item : split_at(list, ',')) found.emplace_back(item);
  }
  return found;
}

std::vector<std::string> Invocation::all(std::string_view option) const {
  const auto found = values_.find(option);
  std::vector<std::string> texts;
  if (found == values_.end()) return texts;
  texts.reserve(found->second.size());
  for (const Secret& value : found->second) texts.emplace_back(value.reveal());
  return texts;
}

std::int64_t Invocation::integer(std::string_view option) const {
  const std::string value = text(option);
  std::int64_t number = 0;
  std::from_chars(value.data(), value.data() + value.size(), number);
  return number;
}

double Invocation::real(std::string_view option) const {
  const std::string value = text(option);
  double number = 0;
  std::from_chars(value.data(), value.data() + value.size(), number);
  return number;
}

std::int64_t Invocation::duration_ns(std::string_view option) const {
  return parse_duration_ns(text(option)).value_or(0);
}

std::optional<std::int64_t> parse_duration_ns(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || !(number >= 0)) return std::nullopt;
  const std::string_view unit = text.substr(static_cast<std::size_t>(end - text.data()));
  double scale = 0;
  if (unit.empty() || unit == "s") scale = static_cast<double>(ns_per_s);
  else if (unit == "ms") scale = static_cast<double>(ns_per_ms);
  else if (unit == "m") scale = static_cast<double>(ns_per_minute);
  else if (unit == "h") scale = static_cast<double>(ns_per_hour);
  else if (unit == "d") scale = static_cast<double>(ns_per_day);
  else return std::nullopt;
  const double ns = number * scale;
  if (!(ns < 9e18)) return std::nullopt;
  return std::llround(ns);
}

}  // namespace varpulis::app
