#pragma once
// Which connectors of a program are merged by event time, and which wait for each other during an outage.
#include <string>
#include <vector>

#include "base/time.h"
#include "plan/plan.h"

namespace varpulis::live {

struct MergePolicy {
  std::string connector;
  bool is_merged = false;          // false: `order: arrival`, or no rule of the program depends on order
  bool is_needed = false;          // it may feed an order-dependent rule, so its outage holds its group
  bool limits_watermarks = false;  // it may feed a stream with `.watermark`
  std::uint64_t group = 0;
  std::int64_t wait_max = 300 * ns_per_s;
  std::size_t lookahead = 0;  // for SplitMerge::set_lookahead(); the same for all connectors
};

/// One for each connector, in the order of their first `.from`.
[[nodiscard]] std::vector<MergePolicy> merge_policies(const plan::Plan& plan);
/// The event types that reach a stream with `.watermark`, sorted. For a reader, all that its tasks read.
[[nodiscard]] std::vector<std::string> watermarked_types(const plan::Plan& plan);
/// Whether the source can deliver this type whatever the topic: it is a route for it, or no `.from` declares it.
[[nodiscard]] bool may_come_from_any_split(const plan::Plan& plan, const sema::BoundSource& source,
                                           std::string_view type);
/// The first order-dependent stream whose `.watermark` does not cover a disorder of `delay` ns; null: there is none.
[[nodiscard]] const plan::Stage* first_sensitive_to_disorder(const plan::Plan& plan, std::uint64_t delay);

}  // namespace varpulis::live
