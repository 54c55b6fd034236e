#include "live/source_quality.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digits.h"
#include "base/time.h"
#include "data/text.h"
#include "live/route_plan.h"

namespace varpulis::live {
namespace {

constexpr std::size_t listed_names_max = 5;

std::string listed_names_text(const std::vector<std::string>& names) {
  const auto shown = static_cast<std::ptrdiff_t>(std::min(names.size(), listed_names_max));
  return fmt::format("`{}`{}", fmt::join(names.begin(), names.begin() + shown, "`, `"),
                     names.size() > listed_names_max ? " and others" : "");
}

std::string events_from_text(std::uint64_t count, const std::string& connector) {
  return fmt::format("{} {} from {}", grouped(count), count == 1 ? "event" : "events",
                     connector.empty() ? "the API" : fmt::format("source `{}`", connector));
}

/// Rounded up, in the largest unit that leaves two digits.
std::string source_delay_text(std::uint64_t ns) {
  using Unit = std::pair<std::uint64_t, const char*>;
  Unit chosen(ns_per_ms, "ms");
  for (const Unit& unit :
       {Unit(ns_per_s, "s"), Unit(ns_per_minute, "m"), Unit(ns_per_hour, "h"), Unit(ns_per_day, "d")}) {
    if (ns >= 10 * unit.first || ns % unit.first == 0) chosen = unit;
  }
  return fmt::format("{}{}", ns / chosen.first + (ns % chosen.first == 0 ? 0 : 1), chosen.second);
}

}  // namespace

void add_listed_name(std::vector<std::string>& names, std::string_view name) {
  // One extra name shows that the list is incomplete.
  if (names.size() <= listed_names_max && std::ranges::find(names, name) == names.end()) names.emplace_back(name);
}

void add_task_quality(SourceQuality& total, const SourceQuality& task) {
  total.out_of_order += task.out_of_order;
  total.recent.events += task.recent.events;
  total.recent.delay_ns = std::max(total.recent.delay_ns, task.recent.delay_ns);
  for (const std::string& stream : task.recent.streams) add_listed_name(total.recent.streams, stream);
  total.recent.follows_idle_time = total.recent.follows_idle_time || task.recent.follows_idle_time;
  total.outliers += task.outliers;
  const std::uint64_t recent_outliers = total.fast_clock.events + task.fast_clock.events;
  if (task.fast_clock.ahead_ns > total.fast_clock.ahead_ns) total.fast_clock = task.fast_clock;
  total.fast_clock.events = recent_outliers;
  total.is_read = total.is_read || task.is_read;
  total.unread = total.is_read ? 0 : total.unread + task.unread;
  for (const std::string& type : task.unread_types) add_listed_name(total.unread_types, type);
}

std::string suggested_watermark(std::uint64_t delay_ns) {
  for (const std::int64_t bound :
       {10 * ns_per_ms, 100 * ns_per_ms, 500 * ns_per_ms, ns_per_s, 2 * ns_per_s, 5 * ns_per_s, 10 * ns_per_s,
        30 * ns_per_s, ns_per_minute, 2 * ns_per_minute, 5 * ns_per_minute, 10 * ns_per_minute, 30 * ns_per_minute,
        ns_per_hour, 2 * ns_per_hour, 6 * ns_per_hour, 12 * ns_per_hour}) {
    if (const auto ns = static_cast<std::uint64_t>(bound); ns > delay_ns) return data::format_duration(ns);
  }
  return fmt::format("{}d", delay_ns / static_cast<std::uint64_t>(ns_per_day) + 1);
}

std::string fast_clock_message(const SourceQuality& source) {
  const SourceQuality::FastClock& fast = source.fast_clock;
  return fmt::format(
      "{} did not advance time because of a clock that is ahead, by {} for `{}`{}{}. Hint: correct the sender's clock; "
      "to let such events advance time, set `trust_clocks: true` {}",
      events_from_text(fast.events, source.connector), source_delay_text(fast.ahead_ns), fast.event_type,
      fast.key.empty() ? "" : " with " + fast.key, fast.origin.empty() ? "" : " from {" + fast.origin + "}",
      source.connector.empty() ? "in `config input { ... }`" : "for the connector");
}

std::string disorder_message(const SourceQuality& source) {
  if (source.recent.follows_idle_time) {
    return fmt::format(
        "{} arrived up to {} after idle time had passed them and missed a deadline in {}, so results may be missing or "
        "false. Hint: if the producer sends in batches, declare its longest pause with `max_delay:`",
        events_from_text(source.recent.events, source.connector), source_delay_text(source.recent.delay_ns),
        listed_names_text(source.recent.streams));
  }
  return fmt::format(
      "{} arrived up to {} out of order and missed a deadline in {}, so results may be missing or false. Hint: set "
      "`.watermark(out_of_order: {})` there, or send the events in time order",
      events_from_text(source.recent.events, source.connector), source_delay_text(source.recent.delay_ns),
      listed_names_text(source.recent.streams), suggested_watermark(source.recent.delay_ns));
}

std::string unread_message(const SourceQuality& source) {
  const bool has_from = !source.connector.empty() && !source.connector.starts_with(route_connector_name({}));
  return fmt::format(
      "no stream reads the {} (event types: {}). Hint: use the same type names in the program and the input{}",
      events_from_text(source.unread, source.connector), listed_names_text(source.unread_types),
      has_from ? fmt::format(", or ignore the types in the messages with `.from({}, type_field: \"none\")`",
                             source.connector)
               : "");
}

}  // namespace varpulis::live
