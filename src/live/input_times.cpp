#include "live/input_times.h"

#include <charconv>

#include <fmt/format.h>

#include "plan/time_marks.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t input_lead_max = 1000;  // so many events outweigh all earlier ones
constexpr std::string_view trusted_time_line = "\ttrusted ", punctual_time_line = "\tpunctual ",
                           input_lead_line = "\tlead ";

/// Of one type in one epoch.
struct EpochTimes {
  EventTime punctual_max;
  std::int64_t ahead = INT64_MIN, punctual = INT64_MIN, lead = 0;

  void add(std::int64_t time) {
    if (time > punctual_max.ns) {
      ahead = std::max(ahead, time);
      ++lead;
    } else {
      punctual = std::max(punctual, time);
      --lead;
    }
  }
  void add_to(InputTimes& all, const std::string& type) const {
    raise_time(all.trusted, type, std::max(ahead, punctual));
    raise_time(all.punctual, type, punctual);
    all.lead = std::clamp(all.lead + lead, -input_lead_max, input_lead_max);
  }
};

}  // namespace

void raise_time(TypeTimes& times, const std::string& type, std::int64_t time) {
  if (time == INT64_MIN) return;
  std::int64_t& known = times.try_emplace(type, time).first->second;
  known = std::max(known, time);
}

void InputTimes::observe(const data::Epoch& epoch, const Clocks& clocks) {
  std::size_t unread = epoch.positions - epoch.ticks;
  for (const data::Rows& rows : epoch.types) {
    if (rows.empty() || rows.type->starts_with(plan::time_mark_prefix)) continue;
    unread -= rows.size();
    EpochTimes times{.punctual_max = clocks.punctual_max};
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (!epoch.is_outlier(rows.position(i), rows.time(i))) times.add(rows.time(i).ns);
    }
    times.add_to(*this, *rows.type);
  }
  if (unread == 0) return;
  // Events of unread types have no rows, so only the engine clock shows their times.
  EpochTimes times{.punctual_max = clocks.punctual_max};
  for (std::uint32_t position = 0; position < epoch.positions; ++position) {
    const std::uint32_t type = epoch.type_of_position[position];
    const std::int64_t before = position == 0 ? clocks.engine.ns : epoch.clock[position - 1];
    if (epoch.clock[position] > before && type != data::Epoch::no_type && epoch.types[type].empty())
      times.add(epoch.clock[position]);
  }
  times.add_to(*this, {});
}

std::string InputTimes::save() const {
  if (trusted.empty()) return {};
  std::string lines = fmt::format("{}{}\n", input_lead_line, lead);
  for (const auto& [type, time] : trusted) lines += fmt::format("{}{} {}\n", trusted_time_line, time, type);
  for (const auto& [type, time] : punctual) lines += fmt::format("{}{} {}\n", punctual_time_line, time, type);
  return lines;
}

void InputTimes::load(std::string_view line) {
  const std::string_view name = line.substr(0, line.find(' ') + 1);
  line.remove_prefix(name.size());
  std::int64_t number = 0;
  if (std::from_chars(line.data(), line.data() + line.size(), number).ec != std::errc()) return;
  if (name == input_lead_line) lead = std::clamp(number, -input_lead_max, input_lead_max);
  if (name == trusted_time_line || name == punctual_time_line)
    raise_time(name == trusted_time_line ? trusted : punctual, std::string(line.substr(line.find(' ') + 1)), number);
}

}  // namespace varpulis::live
