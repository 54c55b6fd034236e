#include "backtest/time_notation.h"

#include <algorithm>
#include <numeric>

#include "codec/zone_name.h"
#include "formats/shared/time/time_sample.h"
#include "input/input_verdict.h"

namespace varpulis::backtest {
namespace {

constexpr std::string_view time_of_day_letters = "HIMSTRpfs", date_letters = "YymbBhdejDF";

/// Where the conversions of a format that are among `letters` begin.
std::vector<std::size_t> conversions(std::string_view format, std::string_view letters) {
  std::vector<std::size_t> found;
  for (std::size_t at = format.find('%'); at != std::string_view::npos && at + 1 < format.size();
       at = format.find('%', at + 2)) {
    if (letters.find(format[at + 1]) != std::string_view::npos) found.push_back(at);
  }
  return found;
}

/// Unknown for a format that begins with the year or names the month.
DateOrder order_of_format(std::string_view format) {
  const std::vector<std::size_t> date = conversions(format, date_letters);
  const char first = date.empty() ? 'Y' : format[date.front() + 1];
  if (first == 'm' || first == 'D') return DateOrder::month_first;
  return first == 'd' || first == 'e' ? DateOrder::day_first : DateOrder::unknown;
}

/// The format without its time of day; null if the date is not in one piece.
std::shared_ptr<const TimeFormat> date_part_of(std::string_view format) {
  const std::vector<std::size_t> date = conversions(format, date_letters);
  if (date.empty()) return nullptr;
  const std::string_view part = format.substr(date.front(), date.back() + 2 - date.front());
  Result<TimeFormat> compiled = TimeFormat::compile(part);
  if (!compiled || !conversions(part, time_of_day_letters).empty()) return nullptr;
  return std::make_shared<const TimeFormat>(std::move(*compiled));
}

std::string_view order_text(DateOrder order) { return order == DateOrder::month_first ? "month first" : "day first"; }

/// One way to read the texts.
struct Reading {
  codec::TimeSpelling spelling;
  std::shared_ptr<const TimeFormat> date_part;  // of spelling.format
  DateOrder order = DateOrder::unknown;
  codec::TimeSpan span;

  [[nodiscard]] std::optional<Period> period(std::string_view text) const {
    codec::TimeSpelling own = spelling;
    if (date_part && !own.format->read(text) && date_part->read(text)) own.format = date_part;
    const std::optional<EventTime> first = instant(text, own);
    if (!first) return std::nullopt;
    if (!is_date(text, own.format.get())) return Period{.first = *first, .last = *first};
    own.zone = nullptr;
    const EventTime midnight = instant(text, own).value_or(*first);
    // No day that begins this late has an end that EventTime can hold.
    if (midnight.ns > EventTime::max().ns - 2 * ns_per_day) return Period{.first = *first, .last = EventTime::max()};
    // A local day may have 23 or 25 hours.
    const bool is_local = spelling.zone != nullptr && spelling.zone->to_utc(midnight) == *first;
    const EventTime next{midnight.ns + ns_per_day};
    return Period{.first = *first, .last = {(is_local ? spelling.zone->to_utc(next) : next).ns - 1}};
  }

 private:
  /// As milliseconds, 20260302 is a time in the first two days of 1970.
  [[nodiscard]] bool numbers_are_days() const {
    return spelling.unit == codec::TimeUnit::automatic && (span.first.ns < 0 || span.first.ns > 2 * ns_per_day);
  }

  [[nodiscard]] std::optional<EventTime> instant(std::string_view text, const codec::TimeSpelling& how) const {
    codec::InputTimes times;
    times.is_judged = times.reads_zone_names = true;
    times.order = order;
    times.has_days = numbers_are_days();
    const std::optional<EventTime> time = codec::TimeReader(how, times).read(text);
    if (time || !times.has_yearless) return time;
    times.last = {std::midpoint(span.first.ns, span.last.ns)};  // the reader picks the nearest year
    return codec::TimeReader(how, times).read(text);
  }

  /// Whether a text that could be read has no time of day.
  [[nodiscard]] bool is_date(std::string_view text, const TimeFormat* format) const {
    if (format != nullptr && format->read(text)) {
      if (format->text() == "excel") return text.find('.') == std::string_view::npos;
      return conversions(format->text(), time_of_day_letters).empty();
    }
    if (codec::is_day(text)) return numbers_are_days();
    constexpr std::ptrdiff_t date_digits_max = 8;
    const std::optional<WrittenTime> written = read_written_time(text);
    return written && text.find_first_of(":(") == std::string_view::npos &&
           std::ranges::count_if(text, [](char c) { return c >= '0' && c <= '9'; }) <= date_digits_max;
  }
};

void parse_all(std::span<const std::string> texts, const Reading& reading, ParsedTimes& parsed) {
  for (const std::string& text : texts) {
    const std::optional<Period> period = reading.period(text);
    if (!period) {
      parsed.unreadable = std::exchange(parsed.periods, {}).size();
      return;
    }
    parsed.periods.push_back(*period);
  }
}

/// The order of the events, unless a date among the texts rules it out.
void settle_date_order(std::span<const std::string> texts, DateOrder of_events, ParsedTimes& parsed) {
  const std::string* example = nullptr;
  bool has_meridiem = false;
  for (const std::string& text : texts) {
    const std::optional<WrittenTime> written = codec::read_with_zone_name(text);
    if (!written || !written->has_open_order) continue;
    if (example == nullptr) example = &text;
    has_meridiem = has_meridiem || written->has_meridiem;
    parsed.order = written->possible_order();
    if (parsed.order == DateOrder::unknown) continue;
    if (of_events != DateOrder::unknown && of_events != parsed.order) {
      parsed.warnings.push_back(fmt::format(
          "dates are read {} because of `{}`, but event dates are read {}. Hint: write dates as in 2026-03-02",
          order_text(parsed.order), codec::excerpt(text), order_text(of_events)));
    }
    return;
  }
  if (example == nullptr) return;
  parsed.order = of_events;
  if (of_events != DateOrder::unknown) return;
  parsed.order = has_meridiem ? DateOrder::month_first : DateOrder::day_first;
  parsed.warnings.push_back(fmt::format("the date `{}` is ambiguous and is read {}. Hint: write dates as in 2026-03-02",
                                        codec::excerpt(*example), order_text(parsed.order)));
}

Result<ParsedTimes> parse_as(std::span<const std::string> texts, const codec::TimeWords& words, DateOrder order,
                             const TimeNotation& notation) {
  Reading reading{.spelling = {.unit = notation.unit}, .span = notation.span};
  if (!words.zone.empty()) { VARPULIS_TRY(reading.spelling.zone, find_time_zone(words.zone)); }
  ParsedTimes formatted;
  if (!words.format.empty()) {
    VARPULIS_TRY(TimeFormat format, TimeFormat::compile(words.format));
    Reading with_format = reading;
    with_format.spelling.format = std::make_shared<const TimeFormat>(std::move(format));
    with_format.date_part = date_part_of(words.format);
    parse_all(texts, with_format, formatted);
    if (!formatted.unreadable) return formatted;
    if (const DateOrder own = order_of_format(words.format); own != DateOrder::unknown) order = own;
  }
  ParsedTimes plain;
  settle_date_order(texts, order, plain);
  reading.order = plain.order;
  parse_all(texts, reading, plain);
  // The attempt that got further points at the likelier mistake.
  if (plain.unreadable) plain.unreadable = std::max(plain.unreadable, formatted.unreadable);
  return plain;
}

}  // namespace

TimeNotation TimeNotation::narrowed(const codec::EventReader& reader, const std::vector<std::string>& types,
                                    codec::TimeSpan of_events) const {
  TimeNotation result{.words = {}, .unit = unit, .orders = {}, .span = of_events};
  const auto is_declared = [&](const std::string& type) {
    return std::ranges::find(words, type, &codec::TimeWords::event) != words.end();
  };
  for (const codec::TimeWords& each : words) {
    const bool applies = each.event.empty()
                             ? !each.format.empty() || !each.zone.empty() || !std::ranges::all_of(types, is_declared)
                             : std::ranges::find(types, each.event) != types.end();
    if (applies) result.words.push_back(each);
  }
  if (result.words.empty()) result.words = words;
  for (const codec::InputPlace& place : reader.places()) {
    codec::InputTimes times;
    times.load(codec::input_verdict(place.verdict).times);
    if (times.order != DateOrder::unknown && std::ranges::find(result.orders, times.order) == result.orders.end())
      result.orders.push_back(times.order);
  }
  if (!result.orders.empty()) return result;
  DateOrder order = DateOrder::unknown;
  for (const codec::TimeWords& each : result.words) {
    if (order == DateOrder::unknown) order = order_of_format(each.format);
  }
  result.orders = {order};
  return result;
}

Result<ParsedTimes> parse_times(std::span<const std::string> texts, const TimeNotation& notation) {
  std::optional<ParsedTimes> chosen;
  for (const codec::TimeWords& words : notation.words) {
    for (const DateOrder order : notation.orders) {
      VARPULIS_TRY(ParsedTimes parsed, parse_as(texts, words, order, notation));
      if (!chosen || (chosen->unreadable && !parsed.unreadable)) {
        chosen = std::move(parsed);
      } else if (!parsed.unreadable && parsed.periods != chosen->periods) {
        const auto [own, other] = std::ranges::mismatch(chosen->periods, parsed.periods);
        chosen->warnings.push_back(fmt::format(
            "the events use several time zones or date orders; `{}` is read as {}, but could also be {}. Hint: write "
            "times as in 2026-03-02T10:00:00+01:00",
            codec::excerpt(texts[static_cast<std::size_t>(own - chosen->periods.begin())]), format_time(own->first),
            format_time(other->first)));
        return std::move(*chosen);
      }
    }
  }
  return std::move(chosen).value_or(ParsedTimes());
}

}  // namespace varpulis::backtest
