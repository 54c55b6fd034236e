#pragma once
#include <memory>
#include <string>

#include "detect/alert.h"

namespace varpulis::detect {

/// Turns alerts into text.
class AlertWriter {
 public:
  virtual ~AlertWriter() = default;
  virtual void write(const Alert& alert, std::string& out) = 0;
  /// Appends what write() has held back. Call it at the end.
  virtual void finish(std::string& out) { static_cast<void>(out); }
  /// NaN and infinities written as null so far.
  [[nodiscard]] virtual std::uint64_t non_finite() const { return 0; }
};

/// One JSON object per alert and line: timestamp, rule, severity, mitre, summary, stream and file, then the other fields. A field that is
/// called like one of timestamp, stream and file keeps its name; ours becomes `_timestamp` and so on.
[[nodiscard]] std::unique_ptr<AlertWriter> make_json_alert_writer();

/// ArcSight's Common Event Format, revision 0, one line per alert. The signature is the rule, the name the summary (else the rule), `cat` the
/// technique, `rt` the time in milliseconds; then the other fields. Characters that no key may have are `_`.
[[nodiscard]] std::unique_ptr<AlertWriter> make_cef_alert_writer();

/// A timeline for spreadsheets, with fixed columns; `details` has the other fields as JSON. The header is written even
/// without alerts. Text that a spreadsheet could evaluate as a formula gets an apostrophe.
[[nodiscard]] std::unique_ptr<AlertWriter> make_csv_alert_writer();

}  // namespace varpulis::detect
