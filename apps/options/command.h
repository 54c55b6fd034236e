#pragma once
// The description of a subcommand. Parsing, --help, completions and manual pages all read it; nothing about an option
// is said twice.
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace varpulis::app {

struct Session;
class Invocation;

enum class ValueKind { none, text, file, directory, integer, real, duration, choice };

/// What help calls a value unless the option names it.
constexpr std::string_view usual_value_name(ValueKind kind) {
  return kind == ValueKind::file ? "FILE" : kind == ValueKind::integer ? "N" : "";
}

struct Option {
  std::string_view name;                  // long name without dashes
  std::vector<std::string_view> aliases;  // further long names
  char letter = 0;                        // short form
  ValueKind kind = ValueKind::none;       // none: a flag
  std::string_view value_name = usual_value_name(kind);
  std::string_view default_value;         // empty: no default
  std::string_view bare_value;            // its value when it stands alone; others are written --name=VALUE
  std::string_view environment;           // variable that is read when the option is not given
  std::string_view summary;               // one sentence without full stop
  std::vector<std::string_view> choices;  // of ValueKind::choice
  std::int64_t minimum = 0;               // of ValueKind::integer
  std::int64_t maximum = std::numeric_limits<std::int64_t>::max();
  bool required = false;
  bool repeated = false;

  [[nodiscard]] Option or_letter(char short_form) && {
    letter = short_form;
    return std::move(*this);
  }
  [[nodiscard]] Option or_default(std::string_view value) && {
    default_value = value;
    return std::move(*this);
  }
  [[nodiscard]] Option or_variable(std::string_view variable) && {
    environment = variable;
    return std::move(*this);
  }
  [[nodiscard]] Option within(std::int64_t lowest, std::int64_t highest) && {
    minimum = lowest;
    maximum = highest;
    return std::move(*this);
  }
};

// Shorthands: `duration_option("ttl", "Time until it expires").or_default("24h")`.
[[nodiscard]] inline Option text_option(std::string_view name, std::string_view value, std::string_view summary) {
  return {.name = name, .kind = ValueKind::text, .value_name = value, .summary = summary};
}
[[nodiscard]] inline Option integer_option(std::string_view name, std::string_view value, std::string_view summary) {
  return {.name = name, .kind = ValueKind::integer, .value_name = value, .summary = summary};
}
[[nodiscard]] inline Option choice_option(std::string_view name, std::string_view value,
                                          std::vector<std::string_view> choices, std::string_view summary) {
  return {
      .name = name, .kind = ValueKind::choice, .value_name = value, .summary = summary, .choices = std::move(choices)};
}
[[nodiscard]] inline Option duration_option(std::string_view name, std::string_view summary) {
  return {.name = name, .kind = ValueKind::duration, .value_name = "TIME", .summary = summary};
}
[[nodiscard]] inline Option file_option(std::string_view name, std::string_view summary) {
  return {.name = name, .kind = ValueKind::file, .value_name = "FILE", .summary = summary};
}
[[nodiscard]] inline Option directory_option(std::string_view name, std::string_view summary) {
  return {.name = name, .kind = ValueKind::directory, .value_name = "DIR", .summary = summary};
}

struct Positional {
  std::string_view name;  // "FILE"
  ValueKind kind = ValueKind::file;
  std::string_view summary;
  bool required = false;
  bool repeated = false;
  std::vector<std::string_view> choices;
};

struct Example {
  std::string_view purpose;
  std::string_view command_line;
};

struct Command {
  std::string_view name;
  std::vector<std::string_view> aliases;
  std::string_view summary;
  std::string_view description;  // paragraphs, separated by empty lines
  std::vector<Example> examples;
  std::vector<Positional> positionals;
  std::vector<Option> options;
  std::string_view failure;  // when it exits with 1
  std::string_view found;    // when it exits with 3; empty: never
  /// Returns the exit code. An Error is printed, and exits with 1.
  std::function<Result<int>(const Invocation&, Session&)> run = nullptr;
  std::string_view group = {};  // its heading in --help; set by command_table()

  [[nodiscard]] const Option* option(std::string_view name) const;
};

/// Options that stand before the command or with it.
[[nodiscard]] const std::vector<Option>& global_options();

/// `90s`, `1500ms`, `5m`, `2h`, `1d`, or a bare number of seconds; fractions are allowed. No result for anything else.
[[nodiscard]] std::optional<std::int64_t> parse_duration_ns(std::string_view text);

}  // namespace varpulis::app
