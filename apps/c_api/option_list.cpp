#include "apps/c_api/option_list.h"

#include "apps/c_api/typed_json.h"
#include "apps/options/engine_options.h"
#include "apps/options/input_options.h"
#include "apps/options/option_values.h"

namespace varpulis::c_api {
namespace {

std::vector<app::Option> options_of_inputs() {
  std::vector<app::Option> options = app::input_options();
  std::erase_if(options, [](const app::Option& option) { return option.name == "dead-letter"; });
  std::ranges::find(options, "format", &app::Option::name)->choices.push_back(typed_json_format().name);
  options.push_back(app::equal_times_option());
  return options;
}

const app::Command& declarations_of(OptionScope scope) {
  static const app::Command by_scope[] = {
      {.options = {app::file_option("name", "Name of the program").or_default("<program>"),
                   {.name = "matches"},
                   {.name = "finite"}}},
      {.options = app::plain_engine_options()},
      {.options = {app::choice_option("order", "ORDER", {"arrival", "time"}, "Processing order"),
                   {.name = "complete"}}},
      {.options = options_of_inputs()}};
  return by_scope[static_cast<std::size_t>(scope)];
}

}  // namespace

Result<app::Invocation> parse_options(OptionScope scope, const char* const* options) {
  app::Invocation invocation;
  invocation.command = &declarations_of(scope);
  const std::vector<app::Option>& declared = invocation.command->options;
  for (; options != nullptr && *options != nullptr; ++options) {
    const std::string_view text = *options, name = text.substr(0, text.find('='));
    const auto option = std::ranges::find(declared, name, &app::Option::name);
    if (option == declared.end())
      return Error(ErrorCode::invalid_argument, app::unknown_option(invocation.command, name));
    const bool has_value = name.size() < text.size();
    if (has_value == (option->kind == app::ValueKind::none))
      return Error(ErrorCode::invalid_argument, fmt::format("invalid option '{}'. Hint: {} {}", text, name,
                                                            has_value ? "is a flag" : "requires a value"));
    const std::string_view value = has_value ? text.substr(name.size() + 1) : "";
    VARPULIS_CHECK(app::check_option_value(*option, value, name));
    invocation.set(name, std::string(value));
  }
  return invocation;
}

}  // namespace varpulis::c_api
