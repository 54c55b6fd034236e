#include "sema/check_early.h"

#include <algorithm>

namespace varpulis::sema {
namespace {

constexpr std::string_view early_results = "E226";

const vpl::Argument* early_argument(std::span<const vpl::Call* const> calls) {
  for (const vpl::Call* call : calls) {
    if (call->name.text != "window") continue;
    for (const vpl::Argument& argument : call->arguments) {
      if (argument.name && argument.name->text == "early") return &argument;
    }
  }
  return nullptr;
}

}  // namespace

void check_early_results(Analysis& analysis, std::span<const vpl::Call* const> calls, std::span<const catalog::BoundOperator> operators) {
  const vpl::Argument* const early = early_argument(calls);
  if (early == nullptr) return;
  const auto watermark = std::ranges::find_if(calls, [](const vpl::Call* call) { return call->name.text == "watermark"; });
  if (watermark != calls.end()) {
    Diagnostic& found =
        analysis.error(early_results, early->name->at, "`early` window results cannot be combined with `.watermark`");
    found.labels.push_back({.at = (*watermark)->at, .message = "events are buffered here until their order is known"});
    found.help = "remove `early`, or remove `.watermark` if events arrive in order";
    return;
  }
  const auto window = std::ranges::find(operators, std::string_view("window"), &catalog::BoundOperator::name);
  for (auto each = window; each != operators.end(); ++each) {
    const catalog::StateScope scope = each->spec->state_scope();
    if (each == window || each->spec->partition_key() != nullptr || scope.rows == catalog::StateScope::Rows::none) continue;
    Diagnostic& found = analysis.error(early_results, each->at,
                                       fmt::format("`.{}` cannot follow a window with `early`: each early result would "
                                                   "count as a separate event",
                                                   each->name));
    found.labels.push_back({.at = early->name->at, .message = "early results enabled here"});
    found.help = fmt::format(
        "move `.{}` to a stream that reads this one; early results are not passed to other streams", each->name);
    return;
  }
}

}  // namespace varpulis::sema
