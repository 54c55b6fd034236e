#include "sema/input_settings.h"

#include <algorithm>

#include "sema/analysis.h"
#include "sema/codes.h"
#include "sema/constant_value.h"

namespace varpulis::sema {
namespace {

bool is_input_switch(std::string_view name) { return name == "trust_clocks" || name == "sigma_layouts"; }

/// False: the value has another type than the setting. Other names are ignored.
bool set_input_setting(InputSettings& settings, std::string_view name, const data::Value& value) {
  if (is_input_switch(name)) {
    if (value.kind() != data::Kind::boolean) return false;
    (name == "trust_clocks" ? settings.trust_clocks : settings.sigma_layouts) = value.as_boolean();
    return true;
  }
  if (name != "idle_timeout" && name != "max_ahead" && name != "max_delay") return true;
  if (value.kind() != data::Kind::duration) return false;
  const auto ns = static_cast<std::int64_t>(std::min<std::uint64_t>(value.as_duration(), INT64_MAX));
  if (name == "max_delay") settings.max_delay = ns;
  else (name == "max_ahead" ? settings.max_ahead : settings.idle_timeout) = ns;
  return true;
}

}  // namespace

void bind_input_settings(Analysis& analysis) {
  static constexpr std::string_view names[] = {"idle_timeout", "max_ahead", "max_delay", "trust_clocks",
                                               "sigma_layouts"};
  for (const vpl::Statement& statement : analysis.program.statements) {
    const auto* const config = std::get_if<vpl::ConfigDeclaration>(&statement.node);
    if (config == nullptr || config->name.text != "input") continue;
    for (const vpl::Argument& entry : config->entries) {
      if (!entry.name || !entry.value || std::ranges::count(names, entry.name->text) == 0) continue;
      const std::string& name = entry.name->text;
      const data::Value value = constant_value(analysis, *entry.value);
      if (set_input_setting(analysis.bound.input, name, value)) continue;
      const bool is_switch = is_input_switch(name);
      Diagnostic& found = analysis.error(
          code::operator_argument, entry.at,
          fmt::format("input setting `{}` must be {}", name, is_switch ? "`true` or `false`" : "a duration"));
      found.help = fmt::format("write `{}: {}`", name, is_switch ? "true" : "2m");
    }
  }
}

InputSettings input_settings_of(std::string_view connector, std::span<const BoundSource> sources,
                                InputSettings of_program) {
  for (const BoundSource& source : sources) {
    if (source.connector != connector) continue;
    // A connector's own `idle_timeout` is about its connections.
    for (const auto& [name, value] : source.parameters) {
      if (name != "idle_timeout") static_cast<void>(set_input_setting(of_program, name, value));
    }
  }
  return of_program;
}

}  // namespace varpulis::sema
