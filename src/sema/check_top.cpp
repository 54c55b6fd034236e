#include "sema/check_top.h"

#include <algorithm>
#include <array>

#include "sema/bind_trend.h"
#include "sema/window_rows.h"

namespace varpulis::sema {

void check_top(Analysis& analysis, const PipelineFacts& facts, std::span<const vpl::Call* const> before,
               const vpl::Call& top) {
  if (facts.is_join) return;  // it ranks the rows that one event makes
  if (trend_call(facts.stream) != nullptr) {
    analysis
        .error(code::operator_argument, top.name.at,
               "`.top` cannot rank the results of `.trend_aggregate` in the same stream")
        .help =
        "rank the results in a second stream with an aligned window of the same size: `.window(1h, align: true) "
        ".top(3, by: n desc)`";
    return;
  }
  const auto makes_lists = [](const vpl::Call* call) {
    return call->name.text == "window" || call->name.text == "process";
  };
  if (!facts.is_pattern && std::ranges::none_of(before, makes_lists)) {
    analysis.error(code::operator_argument, top.name.at, "`.top` has no preceding `.window` whose rows it could rank")
        .help = "add a window before `.top`, such as `.window(1m, align: true)`";
    return;
  }
  const vpl::Call* const window = window_ranked_across_keys(before);
  if (window == nullptr) return;
  // The windows of all keys are one list here, so an operator on lists would mix keys before they are aggregated.
  static constexpr auto row_by_row =
      std::to_array<std::string_view>({"where", "filter", "print", "log", "tap", "enrich", "score"});
  for (auto each = std::ranges::find(before, window) + 1; (*each)->name.text != "aggregate"; ++each) {
    const vpl::Call& call = **each;
    if (is_stream_setting(call) || std::ranges::find(row_by_row, call.name.text) != row_by_row.end()) continue;
    Diagnostic& found =
        analysis.error(code::operator_argument, call.name.at,
                       fmt::format("`.{}` cannot be between `.window` and `.aggregate` when `.top` ranks their results",
                                   call.name.text));
    found.labels.push_back({.at = top.name.at, .message = "ranks the results of all keys"});
    found.help = "move the operator before `.window`, or rank in a second stream";
    return;
  }
}

}  // namespace varpulis::sema
