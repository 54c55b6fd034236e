#include "live/decode/input_clocks.h"

#include <algorithm>

#include <fmt/format.h>

#include "live/sql_tables.h"
#include "sema/input_settings.h"

namespace varpulis::live {

void InputClocks::configure(const plan::Plan& plan) {
  unknown_.configure(plan.input, false);
  for (const InputSpec& input : inputs_)
    of(&input).configure(sema::input_settings_of(input.connector, plan.sources, plan.input), !input.is_api());
  const std::vector<std::string> types = tables_following_clock(plan);
  for (ClockGuard& guard : guards_) guard.set_types_following_clock(types);
}

bool InputClocks::has_probation() const { return std::ranges::any_of(guards_, &ClockGuard::is_on_probation); }

void InputClocks::end_probations() { std::ranges::for_each(guards_, &ClockGuard::end_probation); }

std::vector<std::string> InputClocks::protected_inputs() const {
  std::vector<std::string> names;
  for (const InputSpec& input : inputs_) {
    if (guards_[input.index].is_protecting()) names.push_back(input.connector);
  }
  return names;
}

void InputClocks::protect(std::span<const std::string> connectors) {
  for (const std::string& connector : connectors) {
    if (const InputSpec* const input = find_input(inputs_, connector)) of(input).begin_protected();
  }
}

std::string InputClocks::save() const {
  std::string lines;
  for (const InputSpec& input : inputs_)
    lines += fmt::format("{}{}\t{}\n", line_prefix, guards_[input.index].save(), input.connector);
  return lines;
}

Result<void> InputClocks::load(std::string_view line) {
  line.remove_prefix(line_prefix.size());
  if (const std::size_t end = line.find('\t'); end != std::string_view::npos) {
    const InputSpec* const input = find_input(inputs_, line.substr(end + 1));
    if (input == nullptr || of(input).load(line.substr(0, end))) return {};
  }
  return Error(ErrorCode::invalid_data,
               "the clock statistics in the checkpoint are corrupt. Hint: restore the state from a backup");
}

}  // namespace varpulis::live
