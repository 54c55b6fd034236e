#include "formats/shared/time/time_column.h"

#include "data/any_case.h"

namespace varpulis::codec {

std::string event_pattern(const DeclaredTime& declared) {
  return declared.any_case_event ? data::any_case_name(declared.event) : declared.event;
}

const DeclaredTime* declared_time_of(const DecodeOptions& options, std::string_view type) {
  const auto found = std::ranges::find_if(options.declared_times, [type](const DeclaredTime& each) {
    return each.any_case_event ? data::equal_in_any_case(each.event, type) : each.event == type;
  });
  return found == options.declared_times.end() ? nullptr : &*found;
}

std::optional<std::string_view> plain_time_column(const DecodeOptions& options, std::string_view type) {
  const DeclaredTime* const declared = options.is_sql_time ? declared_time_of(options, type) : nullptr;
  if (declared == nullptr || !declared->spelling.is_sql_column) return std::nullopt;
  return declared->field;
}

bool has_optional_time(const DecodeOptions& options, std::string_view type) {
  const DeclaredTime* const declared = declared_time_of(options, type);
  return declared != nullptr && declared->need == TimeNeed::optional;
}

void check_time_unit(const OwnTime& own, Faults& faults) {
  constexpr std::size_t day_digits = 8, ordered_digits_max = 9;  // shorter numbers precede all others in any unit
  InputTimes& times = faults.times;
  if (!own.time || !own.is_declared || times.arrival || (own.text.size() <= ordered_digits_max && !times.has_days))
    return;
  const std::optional<std::int64_t> number = plain_integer(own.text);
  if (!number || *number == 0) return;
  constexpr std::pair<std::int64_t, TimeUnit> units[] = {{ns_per_s, TimeUnit::seconds},
                                                         {ns_per_ms, TimeUnit::milliseconds},
                                                         {ns_per_us, TimeUnit::microseconds},
                                                         {1, TimeUnit::nanoseconds}};
  const auto* const unit = std::ranges::find(units, own.time->ns / *number, &std::pair<std::int64_t, TimeUnit>::first);
  if (unit == std::end(units)) return;  // the digits of a date
  if (times.sql_unit == TimeUnit::automatic) times.sql_unit = unit->second;
  if (times.has_days ? own.text.size() < day_digits : times.sql_unit == unit->second) return;
  faults.fail(
      Error(ErrorCode::invalid_data,
            fmt::format("{}: `{}` in the time column `{}` implies another unit than the numbers before it, which "
                        "would change their order. Hint: specify one with --time-unit, such as ns for IDs",
                        faults.source(), own.text, data::unmarked(own.field))));
}

}  // namespace varpulis::codec
