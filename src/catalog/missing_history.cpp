#include "catalog/missing_history.h"

#include "data/result_marks.h"

namespace varpulis::catalog {

std::uint8_t missing_history_marks() { return data::partial_result | data::lacks_history; }

void mark_partial(data::Rows& results, const std::function<bool(std::size_t)>& is_partial) {
  std::shared_ptr<data::Keys> marked;
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (!is_partial(i)) continue;
    if (!marked) {
      marked = std::make_shared<data::Keys>(*results.keys);
      marked->flags.resize(marked->time.size(), 0);
    }
    marked->flags[results.row(i)] |= missing_history_marks();
  }
  if (marked) results.keys = std::move(marked);
}

void mark_partial(data::Rows& results, const OperatorContext& context) {
  if (context.history == nullptr) return;
  mark_partial(results, [&](std::size_t i) { return results.time(i) <= context.history->results_until; });
}

}  // namespace varpulis::catalog
