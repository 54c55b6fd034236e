#pragma once
// Alerts and their states as values. Backups and the replication log store wire_members(), so new members go last.
#include <array>

#include "hosting/alert_view.h"
#include "hosting/alerts.h"

namespace varpulis::alerts {

/// An alert only moves forward. The numbers are stored.
enum class AlertState : std::uint8_t { open, acknowledged, resolved };
inline constexpr std::array<std::string_view, 3> state_names = {"open", "acknowledged", "resolved"};
[[nodiscard]] constexpr std::string_view name(AlertState state) { return state_names[static_cast<std::size_t>(state)]; }

/// An acknowledgment or a resolution.
struct AlertAction {
  std::int64_t at = 0;  // 0: it has not happened
  std::string by = {}, comment = {};

  static auto wire_members(auto& of) { return std::tie(of.at, of.by, of.comment); }
};

struct StoredAlert {
  std::int64_t number = 0;  // within its tenant, from 1; never given twice
  std::string program;
  std::uint64_t version = 0;  // of the program
  std::int64_t stored_at = 0;
  hosting::Alert alert;  // of a search: without details
  AlertAction acknowledged = {}, resolved = {};

  [[nodiscard]] AlertState state() const {
    if (resolved.at != 0) return AlertState::resolved;
    return acknowledged.at != 0 ? AlertState::acknowledged : AlertState::open;
  }
  static auto wire_members(auto& of) {
    return std::tie(of.number, of.program, of.version, of.stored_at, of.alert, of.acknowledged, of.resolved);
  }
};

/// Empty texts ask for nothing.
struct AlertQuery {
  static constexpr std::int64_t all = -1;

  std::string program, rule, key;
  std::string value;  // a part of any value or message, or `field=value`; A to Z are a to z
  std::int64_t from = INT64_MIN, until = INT64_MAX;  // event time, both included
  std::int64_t before = INT64_MAX, after = 0;        // numbers, neither included
  std::size_t alerts_max = 0;
  std::string group = {};
  std::int64_t states = all, severities = all;  // a bit for each AlertState, and for each severity level
};

/// Advances the alerts of a group or, if `group` is empty, of a rule.
struct Transition {
  std::string tenant = {};
  AlertState to = AlertState::acknowledged;
  AlertAction action = {};
  std::string group = {};
  std::string program = {}, rule = {}, key = {};  // an empty program or key matches all
  std::int64_t first = 0, last = INT64_MAX;       // numbers, both included

  static auto wire_members(auto& of) {
    return std::tie(of.tenant, of.to, of.action, of.group, of.program, of.rule, of.key, of.first, of.last);
  }
};

/// A part of a tenant's alerts in a backup or a move, oldest first.
struct AlertBatch {
  std::string tenant = {};
  std::vector<StoredAlert> alerts = {};
  std::vector<hosting::Silence> silences = {};  // in the last batch
  std::int64_t next = 0, through = 0;           // `after` and `through` of the next export; `next` is 0 at the end

  [[nodiscard]] bool empty() const { return alerts.empty() && silences.empty(); }
  static auto wire_members(auto& of) { return std::tie(of.tenant, of.alerts, of.silences, of.next, of.through); }
};

struct ExportQuery {
  std::string tenant = {}, program = {};        // an empty program: all
  std::int64_t after = 0, through = INT64_MAX;  // numbers
  // Omits the alerts up to this number whose state has not changed since this time.
  std::int64_t copied = 0, copied_at = INT64_MAX;
};

}  // namespace varpulis::alerts
