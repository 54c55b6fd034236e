#include "apps/varpulis/cli/command_line.h"

#include "apps/options/option_values.h"
#include "apps/varpulis/cli/former_spellings.h"
#include "base/edit_distance.h"
#include "base/split.h"
#include "os/path.h"
#include "os/platform.h"
#include "vpl/program_path.h"

namespace varpulis::app {
namespace {

Error usage(std::string message) { return Error(ErrorCode::invalid_argument, std::move(message)); }

std::string_view current_spelling(std::span<const FormerSpelling> spellings, std::string_view name) {
  const auto found = std::ranges::find(spellings, name, &FormerSpelling::former);
  return found == spellings.end() ? name : found->current;
}

const Option* find_letter(const Command* command, char letter) {
  const auto in = [&](const std::vector<Option>& options) -> const Option* {
    for (const Option& option : options) {
      if (option.letter == letter) return &option;
    }
    return nullptr;
  };
  const Option* found = command == nullptr ? nullptr : in(command->options);
  return found != nullptr ? found : in(global_options());
}

/// An error about missing or surplus arguments, followed by the arguments of the command and an example.
Error wrong_arguments(const Command& command, std::string message) {
  for (const Positional& positional : command.positionals) {
    message += fmt::format("\n  {}: {}", positional.name, positional.summary);
    if (!positional.choices.empty()) message += fmt::format(" ({})", fmt::join(positional.choices, ", "));
  }
  if (command.positionals.empty()) message += ". Hint: this command accepts only options";
  if (!command.examples.empty()) message += fmt::format("\nExample: {}", command.examples.front().command_line);
  return usage(std::move(message));
}

/// What a value stands for: on Windows, a path gets forward slashes and its wildcards are expanded.
std::vector<std::string> values_of_argument(ValueKind kind, std::string value, bool may_be_several) {
  if (kind != ValueKind::file && kind != ValueKind::directory) return {std::move(value)};
  value = os::with_slashes(std::move(value));
  return may_be_several ? os::expand_wildcards(value) : std::vector{value};
}

/// Walks over the arguments once.
class Parser {
 public:
  Parser(std::span<const std::string> arguments, const Environment& environment, const ConfigReader& read_config)
      : arguments_(arguments), environment_(environment), read_config_(read_config) {}

  Result<Invocation> parse() {
    bool options_ended = false;
    while (at_ < arguments_.size()) {
      const std::string& argument = arguments_[at_++];
      if (options_ended || argument.size() < 2 || argument[0] != '-') {
        VARPULIS_CHECK(take_word(argument));
      } else if (argument == "--") {
        options_ended = true;
      } else if (argument[1] == '-') {
        VARPULIS_CHECK(take_long(std::string_view(argument).substr(2)));
      } else {
        VARPULIS_CHECK(take_letters(std::string_view(argument).substr(1)));
      }
    }
    if (result_.help || result_.version) return std::move(result_);
    if (result_.command == nullptr) return usage("no command specified");
    VARPULIS_CHECK(read_environment());
    VARPULIS_CHECK(read_config_file());
    VARPULIS_CHECK(check_complete());
    return std::move(result_);
  }

 private:
  Result<void> take_word(const std::string& word) {
    if (result_.command == nullptr) {
      result_.command = find_command(word);
      if (result_.command != nullptr) return {};
      if (word == "help")
        return usage("unknown command 'help'. Hint: use `varpulis --help` or `varpulis COMMAND --help`");
      if (vpl::is_program_path(word))
        return usage(
            fmt::format("unknown command '{0}'. Hint: to run the program, use `varpulis run {0} EVENTS`", word));
      std::vector<std::string> known;
      for (const Command& command : command_table()) known.emplace_back(command.name);
      const auto near = nearest_name(word, known);
      return usage(fmt::format("unknown command '{}'{}", word, near ? fmt::format(", did you mean '{}'?", *near) : ""));
    }
    const std::vector<Positional>& positionals = result_.command->positionals;
    const std::string_view action = current_spelling(former_actions, word);
    const bool is_action = result_.positionals.empty() && !positionals.empty() &&
                           std::ranges::count(positionals.front().choices, action) > 0;
    const ValueKind kind = positionals.empty()
                               ? ValueKind::text
                               : positionals[std::min(result_.positionals.size(), positionals.size() - 1)].kind;
    for (std::string& value : values_of_argument(kind, std::string(is_action ? action : word), true))
      result_.positionals.push_back(std::move(value));
    return {};
  }

  Result<void> take_long(std::string_view argument) {
    const std::size_t equals = argument.find('=');
    const std::string_view name = argument.substr(0, equals);
    const Option* option = find_long_option(result_.command, name);
    if (option == nullptr) option = find_long_option(result_.command, current_spelling(former_options, name));
    if (option == nullptr) return usage(unknown_option(result_.command, name));
    if (equals != std::string_view::npos) {
      if (option->kind == ValueKind::none)
        return usage(fmt::format("--{} does not accept a value, got '{}'", name, argument.substr(equals + 1)));
      return store(*option, std::string(argument.substr(equals + 1)), fmt::format("--{}", name));
    }
    return take_value(*option, fmt::format("--{}", name));
  }

  Result<void> take_letters(std::string_view letters) {
    while (!letters.empty()) {
      const Option* option = find_letter(result_.command, letters[0]);
      if (option == nullptr) return usage(fmt::format("unknown option '-{}'", letters[0]));
      const std::string origin = fmt::format("-{}", letters[0]);
      letters.remove_prefix(1);
      if (option->kind != ValueKind::none && !letters.empty()) {
        if (letters[0] == '=') letters.remove_prefix(1);
        return store(*option, std::string(letters), origin);
      }
      VARPULIS_CHECK(take_value(*option, origin));
    }
    return {};
  }

  Result<void> take_value(const Option& option, const std::string& origin) {
    if (option.kind == ValueKind::none) return store(option, "", origin);
    if (!option.bare_value.empty()) return store(option, std::string(option.bare_value), origin);
    if (at_ == arguments_.size())
      return usage(fmt::format("missing value for {}. Usage: {} {}", origin, origin, option.value_name));
    return store(option, arguments_[at_++], origin);
  }

  Result<void> store(const Option& option, std::string value, const std::string& origin) {
    if (option.name == "help") {
      result_.help = true;
      return {};
    }
    if (option.name == "version") {
      result_.version = true;
      return {};
    }
    if (option.kind != ValueKind::none && !option.repeated && result_.has(option.name)) {
      return usage(fmt::format("{} was specified more than once", origin));
    }
    VARPULIS_CHECK(check_option_value(option, value, origin));
    for (std::string& each : values_of_argument(option.kind, std::move(value), option.repeated))
      result_.set(option.name, std::move(each));
    return {};
  }

  Result<void> read_variable(const Option& option, std::string_view variable) {
    if (variable.empty() || result_.has(option.name)) return {};
    std::optional<std::string> value = environment_(variable);
    if (!value || value->empty()) return {};
    VARPULIS_CHECK(check_option_value(option, *value, fmt::format("environment variable {}", variable)));
    result_.set(option.name, values_of_argument(option.kind, std::move(*value), false).front());
    return {};
  }

  Result<void> read_environment() {
    const auto read = [&](const std::vector<Option>& options) -> Result<void> {
      for (const Option& option : options) {
        VARPULIS_CHECK(read_variable(option, option.environment));
        for (const FormerSpelling& variable : former_variables) {
          if (variable.current == option.environment) VARPULIS_CHECK(read_variable(option, variable.former));
        }
      }
      return {};
    };
    VARPULIS_CHECK(read(result_.command->options));
    return read(global_options());
  }

  Result<void> read_config_file() {
    // `test` has a --config of its own.
    if (!read_config_ || !result_.has("config") || result_.command->option("config") != nullptr) return {};
    VARPULIS_TRY(auto values, read_config_(result_.text("config"), result_.command->name));
    for (auto& [name, value] : values) {
      const Option* option = result_.command->option(name);
      if (option == nullptr || result_.has(name)) continue;
      VARPULIS_CHECK(check_option_value(*option, value, fmt::format("configuration setting {}", name)));
      result_.set_from_config(name, values_of_argument(option->kind, std::move(value), false).front());
    }
    return {};
  }

  Result<void> check_complete() {
    const Command& command = *result_.command;
    for (const Option& option : command.options) {
      if (option.required && !result_.has(option.name)) {
        return wrong_arguments(
            command, fmt::format("{} requires the option --{} {}", command.name, option.name, option.value_name));
      }
    }
    std::size_t required = 0, allowed = 0;
    bool repeated = false;
    for (const Positional& positional : command.positionals) {
      required += positional.required ? 1 : 0;
      allowed += 1;
      repeated = repeated || positional.repeated;
    }
    if (result_.positionals.size() < required) {
      return wrong_arguments(command, fmt::format("{} requires the argument {}", command.name,
                                                  command.positionals[result_.positionals.size()].name));
    }
    if (!repeated && result_.positionals.size() > allowed) {
      return wrong_arguments(
          command, fmt::format("unexpected argument for {}: '{}'", command.name, result_.positionals[allowed]));
    }
    for (std::size_t i = 0; i < result_.positionals.size() && i < allowed; ++i) {
      const Positional& positional = command.positionals[i];
      if (positional.kind == ValueKind::choice &&
          std::ranges::find(positional.choices, result_.positionals[i]) == positional.choices.end()) {
        return usage(fmt::format("{} must be one of {}, got '{}'", positional.name, fmt::join(positional.choices, ", "),
                                 result_.positionals[i]));
      }
    }
    return {};
  }

  std::span<const std::string> arguments_;
  const Environment& environment_;
  const ConfigReader& read_config_;
  std::size_t at_ = 0;
  Invocation result_;
};

}  // namespace

Result<Invocation> parse_command_line(std::span<const std::string> arguments, const Environment& environment,
                                      const ConfigReader& read_config) {
  return Parser(arguments, environment, read_config).parse();
}

}  // namespace varpulis::app
