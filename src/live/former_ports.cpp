// The sinks of a program that was changed: which ports stay, and what becomes of the rows of the others.
#include <algorithm>

#include "live/open_alerts.h"
#include "live/sink_ports.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t look_interval = 50 * ns_per_ms;

}  // namespace

void SinkPorts::change_to(SinkPorts next) {
  for (Named& port : next.ports_) {
    const auto before = std::ranges::find_if(ports_, [&](const Named& each) {
      return each.port && each.target == port.target && each.settings == port.settings;
    });
    if (before == ports_.end()) continue;
    std::ranges::replace(next.by_sink_, port.port.get(), before->port.get());
    port.port = std::move(before->port);
  }
  for (Named& old : ports_) {
    if (!old.port) continue;
    if (const Result<void> committed = old.port->sink().commit({}); !committed && tell_)
      tell_(fmt::format("{}: rows remain staged: {}", old.connector, committed.error().message()));
    if (OpenAlerts* const alerts = old.port->open_alerts(); alerts != nullptr && alerts->size() > 0)
      next.adopt_open_alerts(old.connector, std::exchange(*alerts, {}));
    const std::string unsent = old.port->unsent();
    Port* const successor = next.find(old.target);
    if (!unsent.empty() && successor == nullptr) {
      if (old.is_awaited && !old.former)
        old.former = Former{.waiting = old.port->statistics().waiting, .since = clock_->now()};
      next.ports_.push_back(std::move(old));
      continue;
    }
    if (!unsent.empty()) {
      // If the successor cannot go on from there, the rows get new numbers.
      if (const std::string place = old.port->place_of_unsent(); !place.empty())
        static_cast<void>(successor->sink().go_back(place));
      successor->take_up(unsent);
    }
    leave(old.connector, old.mark, old.port->take_refused());
  }
  ports_ = std::move(next.ports_);
  by_sink_ = std::move(next.by_sink_);
}

bool SinkPorts::has_former() const {
  return std::ranges::any_of(ports_, [](const Named& each) { return each.former.has_value(); });
}

std::optional<std::int64_t> SinkPorts::looks_at() const {
  std::int64_t first = has_former() ? clock_->now() + look_interval : INT64_MAX;
  for (const Named& each : ports_) first = std::min(first, each.port->flushes_at().value_or(INT64_MAX));
  return first == INT64_MAX ? std::nullopt : std::optional(first);
}

void SinkPorts::look_after_former() {
  for (auto each = ports_.begin(); each != ports_.end();)
    each = each->former && is_over(*each) ? ports_.erase(each) : std::next(each);
}

/// True: all its rows have arrived, or are among those that never do.
bool SinkPorts::is_over(Named& former) {
  const Result<bool> is_settled = former.port->settle();
  const SinkStatistics now = former.port->statistics();
  if (std::exchange(former.former->waiting, now.waiting) != now.waiting) former.former->since = clock_->now();
  const bool is_in_time =
      clock_->now() - former.former->since < (now.is_failing ? patience_with_failing : patience_with_silent);
  if (is_settled && !*is_settled && is_in_time) return false;
  const std::string why = is_settled ? trouble_of(now) : is_settled.error().message();
  leave_unsent(
      former.connector, former.mark, former.port->unsent(),
      fmt::format("the program was updated, and the connector's previous destination is not accepting rows: {}", why));
  leave(former.connector, former.mark, former.port->take_refused());
  return true;
}

void SinkPorts::leave_unsent(const std::string& connector, const std::string& mark, std::string_view rows,
                             std::string_view cause) {
  RefusedRows refused;
  refused.add(rows, cause);
  if (refused.count() > 0 && tell_)
    tell_(fmt::format("{}: {} {} not delivered and will not be retried: {}", connector, refused.count(),
                      refused.count() == 1 ? "row was" : "rows were", cause));
  leave(connector, mark, std::move(refused));
}

void SinkPorts::leave(const std::string& connector, const std::string& mark, RefusedRows rows) {
  if (rows.count() == 0) return;
  auto same =
      std::ranges::find_if(left_, [&](const Left& each) { return each.connector == connector && each.mark == mark; });
  if (same == left_.end()) same = left_.insert(same, {.connector = connector, .mark = mark, .rows = {}});
  same->rows.add(std::move(rows));
}

}  // namespace varpulis::live
