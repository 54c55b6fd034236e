#include "apps/varpulis/demo/climate_display.h"
#include "data/members.h"

#include <algorithm>

namespace varpulis::app {
namespace {

constexpr double coldest = 12, hottest = 32;
constexpr std::string_view red = "31", dim = "2";
constexpr std::int64_t pause_max = 3 * ns_per_s / 2;  // within an episode; the unit reports every second

std::string seconds(std::int64_t ns) { return fmt::format("{:.1f}", static_cast<double>(ns) / static_cast<double>(ns_per_s)); }

double number_of(const data::Map& fields, std::string_view name) {
  const data::Value* value = fields.find(name);
  return value != nullptr && value->is_number() ? value->as_double() : 0;
}

}  // namespace

ClimateDisplay::ClimateDisplay(Output& output, bool draws) : output_(output), draws_(draws) {
  for (std::size_t i = 0; i < workloads::climate_zones.size(); ++i)
    zones_.push_back({.value = 0, .has_alert = false, .spark = Sparkline(spark_width, coldest, hottest)});
}

void ClimateDisplay::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  for (std::size_t i = begin; i < begin + count; ++i) {
    const data::Map fields = data::row_as_map(*rows.batch, rows.row(i));
    if (rows.type_of(i) == "Reading") reading(text_member(fields, "zone"), number_of(fields, "value"));
    else alerted(fields, rows.time(i));
  }
}

void ClimateDisplay::warning(std::string_view stream, std::string_view message) {
  warning_ = fmt::format("warning: {}: {}", stream, message);
}

void ClimateDisplay::reading(std::string_view zone, double value) {
  for (std::size_t i = 0; i < workloads::climate_zones.size(); ++i) {
    if (workloads::climate_zones[i] != zone) continue;
    zones_[i].value = value;
    zones_[i].has_alert = false;
    zones_[i].spark.add(value);
  }
}

void ClimateDisplay::alerted(const data::Map& alert, EventTime time) {
  const std::string zone = text_member(alert, "zone"), kind = text_member(alert, "kind");
  const double value = number_of(alert, "value");
  for (std::size_t i = 0; i < workloads::climate_zones.size(); ++i) {
    if (workloads::climate_zones[i] != zone) continue;
    zones_[i].has_alert = true;
    zones_[i].spark.mark();
  }
  const auto known = std::ranges::find_if(episodes_, [&](const Episode& each) { return !each.is_over && each.zone == zone && each.kind == kind; });
  if (known != episodes_.end()) {
    known->to = time.ns;
    if (kind == "cold" ? value >= known->worst : value <= known->worst) return;
    known->worst = value;
    known->severity = text_member(alert, "severity");
    return;
  }
  ++alerts_;
  episodes_.push_back({.zone = zone,
                       .kind = kind,
                       .severity = text_member(alert, "severity"),
                       .worst = value,
                       .from = time.ns,
                       .to = time.ns});
  if (!draws_)
    output_.write(fmt::format("{:>5}s  ALERT {}: {} started, {:.2f}\n", seconds(time.ns), zone, kind, value));
}

bool ClimateDisplay::goes_on(const Episode& episode) const {
  const bool is_zone = std::ranges::find(workloads::climate_zones, episode.zone) != workloads::climate_zones.end();
  return now_ - episode.to <
         (is_zone ? ns_per_s / workloads::climate_ticks_per_second : ns_per_s);  // how often it gives a reading
}

std::string ClimateDisplay::length(const Episode& episode) {
  return episode.from == episode.to ? std::string("one reading") : seconds(episode.to - episode.from) + " s";
}

std::string ClimateDisplay::outcome(const Episode& episode) {
  return fmt::format("{}: {} ended after {}, worst {:.2f} ({})\n", episode.zone, episode.kind, length(episode), episode.worst, episode.severity);
}

void ClimateDisplay::end_episodes() {
  for (Episode& each : episodes_) {
    if (each.is_over || now_ - each.to <= pause_max) continue;
    each.is_over = true;
    if (!draws_) output_.write(fmt::format("{:>5}s  {}", seconds(now_), outcome(each)));
  }
  while (episodes_.size() > shown_alerts_max && episodes_.front().is_over) episodes_.pop_front();
}

void ClimateDisplay::tick(std::uint64_t tick) {
  now_ = static_cast<std::int64_t>(tick) * ns_per_s / workloads::climate_ticks_per_second;
  end_episodes();
  if (draws_) {
    draw(tick);
  } else if (tick % workloads::climate_ticks_per_second == 0) {
    std::string line = fmt::format("{:>5.1f}s ", static_cast<double>(tick) / workloads::climate_ticks_per_second);
    for (std::size_t i = 0; i < workloads::climate_zones.size(); ++i)
      line += fmt::format(" {} {:.2f}", workloads::climate_zones[i], zones_[i].value);
    output_.write(fmt::format("{}  alerts {}\n", line, alerts_));
  }
}

std::string ClimateDisplay::colored(std::string_view text, std::string_view code) const {
  return output_.is_colored() ? fmt::format("\x1b[{}m{}\x1b[0m", code, text) : std::string(text);
}

void ClimateDisplay::draw(std::uint64_t tick) {
  std::string picture;
  if (drawn_lines_ > 0) picture += fmt::format("\x1b[{}A", drawn_lines_);
  drawn_lines_ = 0;
  const auto line = [&](std::string_view text) {
    picture += fmt::format("{}\x1b[K\n", text);
    ++drawn_lines_;
  };
  line(fmt::format("building climate   {:>5.1f} s   alerts {}",
                   static_cast<double>(tick + 1) / workloads::climate_ticks_per_second, alerts_));
  for (std::size_t i = 0; i < workloads::climate_zones.size(); ++i) {
    const std::string value = fmt::format("{:>6.2f}°", zones_[i].value);
    line(fmt::format("{}  {}  {}", workloads::climate_zones[i], zones_[i].spark.bars(),
                     zones_[i].has_alert ? colored(value, red) : value));
    line(fmt::format("        {}", colored(zones_[i].spark.marks(), red)));
  }
  const std::size_t first = episodes_.size() - std::min(episodes_.size(), shown_alerts_max);
  for (std::size_t i = first; i < first + shown_alerts_max; ++i) {
    if (i >= episodes_.size()) {
      line("");
      continue;
    }
    const Episode& each = episodes_[i];
    const std::string told =
        fmt::format("{:>5}s  ALERT {}: {}, worst {:.2f} ({}), {}", seconds(each.from), each.zone, each.kind, each.worst,
                    each.severity, goes_on(each) ? std::string("active") : fmt::format("ended after {}", length(each)));
    line(goes_on(each) ? told : colored(told, dim));
  }
  if (!warning_.empty()) line(std::string_view(warning_).substr(0, columns_max));
  output_.write(picture);
  output_.flush();
}

void ClimateDisplay::close() {
  drawn_lines_ = 0;
  if (draws_) return;
  for (const Episode& each : episodes_) {
    if (each.is_over) continue;
    output_.write(goes_on(each) ? fmt::format("{:>5}s  {}: {} is still active, worst {:.2f} ({})\n", seconds(now_),
                                              each.zone, each.kind, each.worst, each.severity)
                                : fmt::format("{:>5}s  {}", seconds(now_), outcome(each)));
  }
}

}  // namespace varpulis::app
