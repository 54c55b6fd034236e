#pragma once
// Decides which streams a backfill from the sources warms up, and what it has to run for them.
#include <span>

#include "catalog/catalog.h"
#include "plan/plan.h"

namespace varpulis::live {

struct BackfillTarget {
  std::string stream;
  /// Without the backfill, its state would lack the events up to this time.
  EventTime missing_until = EventTime::max();
};

/// The streams of `next` that keep state and are new, reset, have a longer window or are `named`. Without `running`,
/// all count as new. `clock` is that of the running version.
[[nodiscard]] Result<std::vector<BackfillTarget>> backfill_targets(const plan::Plan* running, EventTime clock,
                                                                   const plan::Plan& next,
                                                                   std::span<const std::string> named);

/// Runs only the targets and the streams that they read, from sources that start at `from`. Errors: one of these
/// sources cannot be read again.
[[nodiscard]] Result<std::shared_ptr<const plan::Plan>> backfill_plan(const plan::Plan& next,
                                                                      std::span<const BackfillTarget> targets,
                                                                      EventTime from, const catalog::Catalog& catalog);

/// An input type of the stream that has no `.from` and is not among `occurred`, so that its events probably come
/// through the API or a route. Empty: there is none.
[[nodiscard]] std::string type_without_history(const plan::Plan& plan, std::string_view stream,
                                               std::span<const std::string> occurred);

}  // namespace varpulis::live
