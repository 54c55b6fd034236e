#include "catalog/longest_wait.h"
#include "data/duration_text.h"
#include "plan/waits.h"

namespace varpulis::plan {
namespace {

constexpr std::string_view events_wait_for_window = "W226", within_below_delay = "W227", rows_out_of_order = "W228",
                           rows_wait_without_limit = "W229";

std::string wait_text(std::uint64_t ns) {
  return ns == catalog::unbounded_wait ? "without limit" : "up to " + data::whole_duration(ns);
}

/// The operators before a pattern's first arrow are a stage `Name#1`.
std::string_view stream_name(const OperatorPlace& place) {
  const std::string_view name = place.stage->name;
  return name.substr(0, name.find('#'));
}

class WaitWarning {
 public:
  WaitWarning(const WaitHazard& hazard, Diagnostics& diagnostics)
      : hazard_(hazard),
        diagnostics_(diagnostics),
        reader_(stream_name(hazard.reader)),
        cause_(stream_name(hazard.cause)) {}

  void report() {
    switch (hazard_.kind) {
      case WaitHazard::Kind::events_wait_for_window: return report_window();
      case WaitHazard::Kind::within_below_delay: return report_within();
      case WaitHazard::Kind::rows_out_of_order: return report_disorder();
      case WaitHazard::Kind::rows_wait_without_limit: return report_unlimited();
    }
  }

 private:
  void report_window() {
    warn(events_wait_for_window,
         fmt::format("events wait {} for the window of `{}`, because `{}` processes rows in timestamp order",
                     wait_text(hazard_.duration), cause_, reader_),
         "emits rows with timestamps before its end")
        .help = "add `time: end` to that window; this requires a tumbling or aligned window with `.aggregate`";
  }

  void report_within() {
    const bool is_window = hazard_.cause.op->spec->flags().is_time_window;
    warn(within_below_delay,
         fmt::format("`.within({})` is shorter than the delay of `{}`, whose rows arrive {} after their timestamp",
                     data::whole_duration(*hazard_.reader.op->spec->pattern()->within), hazard_.type,
                     wait_text(hazard_.duration)),
         "delays the rows")
        .help =
        fmt::format("{}add `.watermark()` to match in timestamp order, or extend `.within` by {}",
                    is_window ? "add `time: end` to a tumbling or aligned window to measure from its end, " : "",
                    data::whole_duration(hazard_.duration));
  }

  void report_disorder() {
    warn(rows_out_of_order,
         fmt::format("`{}` depends on event order, but the rows of `{}` can be {} out of order", reader_, cause_,
                     wait_text(hazard_.duration)),
         {})
        .help = fmt::format("add `.watermark(out_of_order: {})` to `{}`; a watermark applies only to its own stream",
                            data::duration_literal(hazard_.duration), reader_);
  }

  void report_unlimited() {
    const catalog::BoundOperator& cause = *hazard_.cause.op;
    warn(rows_wait_without_limit,
         fmt::format("`{}` depends on time, but the rows of `{}` can wait without limit and then arrive late", reader_,
                     cause_),
         "time does not wait for the rows held here")
        .help = cause.spec->pattern() ? "add `.within(...)` to the pattern that holds the rows"
                                      : "add `.aggregate` directly after the window, or use a tumbling time window";
  }

  /// `label`: for the operator that is the cause.
  Diagnostic& warn(std::string_view code, std::string message, std::string_view label) {
    const catalog::BoundOperator* const reader = hazard_.reader.op;
    const catalog::BoundOperator* const cause = hazard_.cause.op;
    Diagnostic& found =
        diagnostics_.warning(std::string(code), (reader != nullptr ? reader : cause)->at, std::move(message));
    if (reader != nullptr && cause != nullptr) found.labels.push_back({.at = cause->at, .message = std::string(label)});
    return found;
  }

  const WaitHazard& hazard_;
  Diagnostics& diagnostics_;
  std::string_view reader_, cause_;  // in the plan
};

}  // namespace

void report_waits(const Plan& plan, Diagnostics& diagnostics) {
  for (const WaitHazard& hazard : find_waits(plan).hazards) WaitWarning(hazard, diagnostics).report();
}

}  // namespace varpulis::plan
