#include "codec/time_text.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>

#include <fmt/format.h>

#include "codec/same_bytes.h"
#include "codec/zone_name.h"

namespace varpulis::codec {
namespace {

std::int64_t unit_ns(double magnitude, TimeUnit unit) {
  switch (unit) {
    case TimeUnit::seconds: return ns_per_s;
    case TimeUnit::milliseconds: return ns_per_ms;
    case TimeUnit::microseconds: return ns_per_us;
    case TimeUnit::nanoseconds: return 1;
    case TimeUnit::automatic: break;
  }
  return likely_unit_ns(magnitude);
}

std::optional<EventTime> of_real(double value, TimeUnit unit) {
  const double ns = value * static_cast<double>(unit_ns(std::fabs(value), unit));
  if (!(std::fabs(ns) < 9.2e18)) return std::nullopt;
  return EventTime{static_cast<std::int64_t>(ns)};
}

std::optional<EventTime> time_of_large_id(Number number) {
  for (const TimeUnit unit : {TimeUnit::milliseconds, TimeUnit::microseconds}) {
    if (const std::optional<EventTime> time = time_of_number(number, unit)) return time;
  }
  return time_of_number(number, TimeUnit::nanoseconds);
}

/// Two digits at `p`, or a number above 99.
unsigned two_digits(const char* p) {
  const auto tens = static_cast<unsigned char>(p[0] - '0');
  const auto ones = static_cast<unsigned char>(p[1] - '0');
  return tens > 9 || ones > 9 ? 100U : tens * 10U + ones;
}

}  // namespace

std::optional<EventTime> time_of_number(Number number, TimeUnit unit) {
  if (!number.is_integer) return of_real(number.as_real(), unit);
  EventTime time;
  const std::int64_t value = number.as_integer();
  if (__builtin_mul_overflow(value, unit_ns(std::fabs(static_cast<double>(value)), unit), &time.ns))
    return std::nullopt;
  return time;
}

std::optional<EventTime> time_of_digits(std::string_view text, TimeUnit unit) {
  const auto number = loose_number(text);
  if (!number || (!number->is_integer && !std::isfinite(number->as_real()))) return std::nullopt;
  if (number->is_integer) return time_of_number(*number, unit);
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos || text.find_first_of("eE") != std::string_view::npos)
    return of_real(number->as_real(), unit);
  const std::int64_t scale = unit_ns(std::fabs(number->as_real()), unit);
  std::int64_t whole = 0;
  const bool negative = text.front() == '-';
  std::string_view digits = text.substr(0, point);
  if (negative || text.front() == '+') digits.remove_prefix(1);
  if (!digits.empty() && std::from_chars(digits.data(), digits.data() + digits.size(), whole).ec != std::errc())
    return std::nullopt;
  std::int64_t fraction_ns = 0;
  std::int64_t place = scale;
  for (const char c : text.substr(point + 1)) {
    if (place < 10) break;  // what is left is below a nanosecond
    place /= 10;
    fraction_ns += (c - '0') * place;
  }
  EventTime time;
  if (__builtin_mul_overflow(whole, scale, &time.ns) || __builtin_add_overflow(time.ns, fraction_ns, &time.ns))
    return std::nullopt;
  if (negative) time.ns = -time.ns;
  return time;
}

std::string InputTimes::save() const {
  // A file is read again from its start; messages are not, so the order that decides a repeated hour is saved.
  const bool saves_order = is_local && arrival.has_value();
  if (!is_judged && !has_yearless && !saves_order) return {};
  const std::string text = fmt::format("{} {} {} {} {}", is_judged ? 1 : 0, has_times ? 1 : 0, static_cast<int>(order),
                                       has_days ? 1 : 0, written_before.value_or(EventTime::min()).ns);
  return saves_order ? fmt::format("{} {} {}", text, last.ns, has_stepped_back ? 1 : 0) : text;
}

void InputTimes::load(std::string_view saved) {
  static constexpr std::size_t required = 5;
  std::int64_t values[required + 2] = {};
  std::size_t count = 0;
  const char* at = saved.data();
  const char* const end = at + saved.size();
  for (std::int64_t& value : values) {
    const auto [next, error] = std::from_chars(at, end, value);
    if (error != std::errc()) break;
    at = next == end ? end : next + 1;
    ++count;
  }
  if (count < required) return;  // of a release that stored nothing here
  if (count == std::size(values)) {
    is_local = true;
    last = arrival.emplace(EventTime{values[required]});
    has_stepped_back = values[required + 1] != 0;
  }
  is_judged = values[0] != 0;
  has_times = values[1] != 0;
  order = values[2] == 1 ? DateOrder::day_first : values[2] == 2 ? DateOrder::month_first : DateOrder::unknown;
  has_days = values[3] != 0;
  written_before = values[4] == EventTime::min().ns ? std::nullopt : std::optional(EventTime{values[4]});
}

std::optional<EventTime> TimeReader::read(std::string_view text) {
  // The common case by hand: the remembered date, `hh:mm:ss`, up to nine fraction digits, `Z` or nothing.
  if (has_date_ && text.size() >= 19 && same_bytes(text.data(), {date_, sizeof date_}) &&
      (text[10] == 'T' || text[10] == ' ') && text[13] == ':' && text[16] == ':') {
    const unsigned hour = two_digits(text.data() + 11);
    const unsigned minute = two_digits(text.data() + 14);
    const unsigned second = two_digits(text.data() + 17);
    std::size_t i = 19;
    std::int64_t fraction = 0;
    if (i + 1 < text.size() && text[i] == '.' && is_digit(text[i + 1])) {
      std::int64_t place = ns_per_s / 10;
      for (++i; i < text.size() && is_digit(text[i]); ++i, place /= 10) fraction += (text[i] - '0') * place;
    }
    const bool is_utc = (i == text.size() && bare_is_utc_) || (i + 1 == text.size() && text[i] == 'Z');
    EventTime time;
    if (hour < 24 && minute < 60 && second < 60 && is_utc &&
        !__builtin_add_overflow(date_ns_, ((hour * 60 + minute) * 60 + second) * ns_per_s + fraction, &time.ns)) {
      return time;
    }
  }
  if (const auto id = spelling_.is_sql_column && !spelling_.format ? plain_integer(text) : std::nullopt) {
    const std::optional<EventTime> plain = read(Number::integer(*id), text);
    return plain ? plain : read_number(text);
  }
  if (spelling_.format || !bare_is_utc_) return read_unusual(text);
  const auto time = parse_time(text);
  if (!time) return read_unusual(text);
  if (text.size() >= sizeof date_) {
    if (const auto date = parse_time(text.substr(0, sizeof date_))) {
      std::memcpy(date_, text.data(), sizeof date_);
      date_ns_ = date->ns;
      has_date_ = true;
    }
  }
  return time;
}

std::optional<EventTime> TimeReader::read_unusual(std::string_view text) {
  if (spelling_.format) {
    if (const auto written = spelling_.format->read(text)) return settled(*written);
  }
  const auto written = read_written_time(text);
  const bool is_number = !text.empty() && std::ranges::all_of(text, is_digit);
  if (written && !is_number) {
    // Beside a format that the user named only what can mean nothing else is read.
    if (spelling_.format && written->has_open_order) return std::nullopt;
    return settled(*written);
  }
  const std::optional<EventTime> number = spelling_.format ? std::nullopt : read_number(text);
  return number || !input_.reads_zone_names ? number : read_by_zone_name(text);
}

std::optional<EventTime> TimeReader::read_written(std::string_view text) {
  if (const auto written = read_written_time(text)) return settled(*written);
  return input_.reads_zone_names ? read_by_zone_name(text) : std::nullopt;
}

std::optional<EventTime> TimeReader::read_by_zone_name(std::string_view text) {
  const std::optional<ZonedText> zoned = with_zone_offset(text);
  const std::optional<EventTime> time = zoned ? read_unusual(zoned->text) : std::nullopt;
  if (time && zoned->zone->offset.empty() && spelling_.zone == nullptr && input_.open_zone.empty()) input_.open_zone = zoned->zone->name;
  return time;
}

std::optional<EventTime> TimeReader::read_number(std::string_view text) {
  if (spelling_.format) return read_unusual(text);
  const auto number = loose_number(text);
  if (!number) return std::nullopt;
  if (spelling_.unit == TimeUnit::automatic && number->is_integer) {
    static constexpr std::size_t digits_of_moment = 14;
    if (const auto day = day_of_digits(number->as_integer())) {
      if (!input_.is_judged) return std::nullopt;
      if (input_.has_days) return settled({.civil = civil_time(*day)});
    } else if (text.size() == digits_of_moment) {  // 20260302090000; as a number it would be far beyond 2262
      if (const auto written = read_written_time(text)) return settled(*written);
    }
  }
  if (spelling_.is_sql_column && number->is_integer) {
    const std::optional<EventTime> time = time_of_number(*number, spelling_.unit);
    // An ID may be beyond the last year in the unit that its size suggests.
    return time || spelling_.unit != TimeUnit::automatic ? time : time_of_large_id(*number);
  }
  if (input_.last == EventTime::min() && spelling_.unit == TimeUnit::automatic) {
    static constexpr double day_min = 36'526, day_max = 73'050;  // of 2000 to 2099
    const double day = number->is_integer ? static_cast<double>(number->as_integer()) : number->as_real();
    if (day >= day_min && day <= day_max && input_.serial_day.empty()) input_.serial_day = text;
  }
  return time_of_digits(text, spelling_.unit);
}

EventTime TimeReader::in_zone(EventTime local) {
  static constexpr std::size_t doubts_max = 16;  // only event times clear them, and other columns may have times too
  const TimeZone& zone = *spelling_.zone;
  input_.is_local = true;
  EventTime time = zone.to_utc(local);
  const std::optional<EventTime> second = zone.repetition_of(local);
  if (!second && !zone.skips(local)) return time;
  if (second) {
    // In an ordered input, a step back that stays inside the repeated hour enters its second occurrence.
    const bool is_inside =
        input_.last > time && zone.repetition_of(zone.to_local(input_.last)) && input_.last.ns - ns_per_day < time.ns;
    if (input_.is_beside_event ? *second <= input_.last : is_inside && !input_.has_stepped_back) time = *second;
  }
  if (input_.doubts.size() == doubts_max) input_.doubts.erase(input_.doubts.begin());
  input_.doubts.push_back({.time = time, .local = local, .is_skipped = !second});
  return time;
}

/// Fills in what the text leaves open: the order of the date, the year, the zone.
std::optional<EventTime> TimeReader::settled(WrittenTime written) {
  if (written.has_open_order) {
    const auto ordered = written.in_order(input_.order);
    if (!ordered) return std::nullopt;
    written = *ordered;
  }
  const auto moment = [&](std::int64_t year) -> std::optional<EventTime> {
    written.civil.year = year;
    written.has_year = true;
    const auto time = event_time_of(written);
    return time && !written.east_ns && spelling_.zone != nullptr ? in_zone(*time) : time;
  };
  if (written.has_year) return moment(written.civil.year);
  input_.has_yearless = true;
  const bool is_first = input_.last == EventTime::min();
  if (is_first && !input_.written_before) return std::nullopt;
  // The year that keeps the order; of the first record the latest one that is not after the input.
  const EventTime near = is_first ? *input_.written_before : input_.last;
  std::optional<EventTime> best;
  const std::int64_t year = civil_time(near).year;
  for (std::int64_t candidate = year - 1; candidate <= year + 1; ++candidate) {
    const auto time = moment(candidate);
    if (!time) continue;
    const auto distance = [near](EventTime other) { return std::abs(other.ns / 2 - near.ns / 2); };
    if (is_first ? time->ns <= near.ns + ns_per_day : !best || distance(*time) < distance(*best)) best = time;
  }
  return best;
}

}  // namespace varpulis::codec
