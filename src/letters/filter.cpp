#include "letters/filter.h"

#include <algorithm>

namespace varpulis::letters {
namespace {

Result<std::optional<EventTime>> time_in(std::string_view name, const std::string& text) {
  if (text.empty()) return std::optional<EventTime>();
  const std::optional<EventTime> time = parse_time(text);
  if (!time)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`{}` must be a timestamp such as 2026-03-02T09:00:00Z, got '{}'", name, text));
  return time;
}

}  // namespace

bool Filter::takes(const Letter& letter) const {
  if (!ids.empty() && std::ranges::find(ids, letter.id) == ids.end()) return false;
  if (!connector.empty() && connector != letter.connector && connector != letter.input && connector != letter.source) return false;
  if (letter.cause.find(cause) == std::string::npos) return false;
  if (!from && !until) return true;
  const std::optional<EventTime> time = parse_time(letter.timestamp);
  return time && (!from || *time >= *from) && (!until || *time < *until);
}

Result<Filter> filter_of(const FilterTexts& texts) {
  Filter filter{.ids = {}, .connector = texts.connector, .cause = texts.cause};
  for (std::string_view rest = texts.ids; !rest.empty();) {
    const std::string_view id = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), id.size() + 1));
    if (!id.empty()) filter.ids.emplace_back(id);
  }
  if (filter.ids.empty() && !texts.ids.empty())
    return Error(ErrorCode::invalid_argument,
                 "`id` contains no dead letter ID. Hint: pass one or "
                 "more IDs, separated by commas");
  VARPULIS_TRY(filter.from, time_in("from", texts.from));
  VARPULIS_TRY(filter.until, time_in("until", texts.until));
  return filter;
}

}  // namespace varpulis::letters
