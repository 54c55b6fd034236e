#include "apps/varpulis/input/written_files.h"

#include <filesystem>

namespace varpulis::app {

Result<void> check_not_read(const Invocation& invocation, std::string_view option, const std::string& path) {
  std::error_code error;
  // A terminal or a pipe loses nothing by it.
  if (!std::filesystem::is_regular_file(path, error)) return {};
  std::vector<std::string> named = invocation.positionals;
  for (const Option& each : invocation.command->options) {
    if (each.kind != ValueKind::file || each.name == option) continue;
    for (std::string& file : invocation.all(each.name)) named.push_back(std::move(file));
  }
  const auto is_same = [&](const std::string& other) { return std::filesystem::equivalent(path, other, error); };
  if (std::ranges::none_of(named, is_same)) return {};
  return Error(
      ErrorCode::invalid_argument,
      fmt::format("--{} would overwrite {}, which this command already reads or writes. Hint: choose a different path",
                  option, path));
}

Result<void> check_not_read(const Invocation& invocation, std::initializer_list<std::string_view> options) {
  for (const std::string_view option : options) {
    if (invocation.has(option)) VARPULIS_CHECK(check_not_read(invocation, option, invocation.text(option)));
  }
  return {};
}

}  // namespace varpulis::app
