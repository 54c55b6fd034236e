#include "telemetry/log_filter.h"

#include <algorithm>
#include <array>

namespace varpulis::telemetry {
namespace {

constexpr std::array<std::string_view, 6> level_names = {"trace", "debug", "info", "warn", "error", "off"};

Result<LogLevel> level_of(std::string_view text) {
  const auto found = std::ranges::find(level_names, text);
  if (found != level_names.end()) return static_cast<LogLevel>(found - level_names.begin());
  return Error(ErrorCode::invalid_argument, fmt::format("the log level must be one of {}, got `{}`. Hint: use `info`, "
                                                        "or `info,http=debug` for more detail from one component",
                                                        fmt::join(level_names, ", "), text));
}

}  // namespace

std::string_view name(LogLevel level) { return level_names[static_cast<std::size_t>(level)]; }

Result<LogFilter> LogFilter::parse(std::string_view text) {
  LogFilter filter(LogLevel::info);
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view part = text.substr(begin, end - begin);
    begin = end + 1;
    const std::size_t equals = part.find('=');
    VARPULIS_TRY(const LogLevel level, level_of(equals == std::string_view::npos ? part : part.substr(equals + 1)));
    if (equals == std::string_view::npos) filter.level_ = level;
    else filter.targets_.emplace_back(part.substr(0, equals), level);
  }
  std::ranges::stable_sort(filter.targets_, [](const auto& a, const auto& b) { return a.first.size() > b.first.size(); });
  return filter;
}

bool LogFilter::wants(LogLevel level, std::string_view target) const {
  for (const auto& [name, least] : targets_) {
    if (target.starts_with(name) && (target.size() == name.size() || target[name.size()] == '.')) return level >= least;
  }
  return level >= level_;
}

}  // namespace varpulis::telemetry
