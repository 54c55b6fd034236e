#pragma once
// What accompanies the message of an alert. Every consumer takes the severity from here.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "data/batch.h"

namespace varpulis::catalog {

inline constexpr std::string_view severity_field = "severity";
/// In the rows passed to Effects::alert: the value of the `severity` argument. No program can name this column.
inline constexpr std::string_view severity_argument_column = "\x1fseverity";

/// The two sources of a severity, as display text. Empty: missing or null.
struct AlertSeverity {
  std::string argument = {};  // of `.alert`
  std::string field = {};     // of the row

  [[nodiscard]] static AlertSeverity of(const data::Rows& rows, std::size_t i);
  /// The severity of the alert: the argument, else the field, else "medium".
  [[nodiscard]] std::string_view text() const;
  [[nodiscard]] bool is_default() const { return argument.empty() && field.empty(); }
};

/// The row that an alert is about.
struct AlertOrigin {
  std::uint64_t root = 0;      // data::Rows::root
  std::uint32_t position = 0;  // in the epoch
  EventTime time;
  AlertSeverity severity = {};
};

/// The columns `text`, `stream` and `severity` of the rows that `.alert` writes to a sink. Compared by address.
[[nodiscard]] const data::SchemaPtr& sent_alert_schema();

/// One of five levels for a finding, which may consist of several alerts and results: the highest.
class SeverityLevel {
 public:
  static constexpr std::array<std::string_view, 5> names = {"info", "low", "medium", "high", "critical"};

  void add_alert(const AlertSeverity& severity);
  /// Results count unless an alert has a `severity` argument.
  void add_result(const data::Map& fields);
  /// The index in `names`. Case is ignored; a severity that names no level is medium.
  [[nodiscard]] int rank() const;
  [[nodiscard]] std::string_view name() const { return names[static_cast<std::size_t>(rank())]; }
  [[nodiscard]] bool is_default() const { return !has_argument_ && of_fields_ < 0; }

 private:
  int of_alerts_ = -1, of_fields_ = -1;  // -1: none
  bool has_argument_ = false;
};

}  // namespace varpulis::catalog
