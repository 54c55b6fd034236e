#include "catalog/rewrite.h"

#include <algorithm>

#include "catalog/longest_wait.h"
#include "catalog/table.h"

namespace varpulis::catalog {

namespace {

bool requires_fusion(const OperatorFlags& flags) { return flags.closes_keys_together || stamps_window_end(flags); }

/// `only_required`: leaves apart what gives the same results without fusion.
std::vector<BoundOperator> fuse_neighbours(std::vector<BoundOperator> operators, bool only_required) {
  std::vector<BoundOperator> fused;
  for (BoundOperator& each : operators) {
    if (!fused.empty() && (!only_required || requires_fusion(fused.back().spec->flags()))) {
      if (OperatorSpecPtr both = fused.back().spec->fused_with(*each.spec)) {
        fused.back().spec = std::move(both);
        for (const TableRead& read : each.table_reads) fused.back().table_reads.push_back({.table = read.table});
        continue;
      }
    }
    fused.push_back(std::move(each));
  }
  return fused;
}

void apply_event_time(std::vector<BoundOperator>& operators, const EventTimeSettings& event_time) {
  for (BoundOperator& each : operators) {
    if (OperatorSpecPtr changed = each.spec->in_event_time(event_time)) each.spec = std::move(changed);
  }
  if (event_time.per_key > 0) return;
  const auto first = std::ranges::find_if(operators, [](const BoundOperator& each) {
    const OperatorFlags flags = each.spec->flags();
    return flags.needs_order || !each.table_reads.empty() ||
           flags.is_time_window;  // a window emits its lists in due order
  });
  if (first == operators.end() || (!first->spec->needs_order() && first->spec->flags().is_time_window)) return;
  const SourceSpan at = first->at;
  operators.insert(first, {.name = "watermark", .spec = event_time.reorder, .at = at});
}

void look_up_before_windows(std::vector<BoundOperator>& operators) {
  for (std::size_t op = 1; op < operators.size(); ++op) {
    BoundOperator& each = operators[op];
    if (each.table_reads.empty() || operators[op - 1].name != "window") continue;
    const auto* const aggregate = dynamic_cast<const AggregatesWithTables*>(each.spec.get());
    if (aggregate == nullptr) continue;
    AggregatesWithTables::EarlyLookups split = aggregate->with_early_lookups();
    if (!split.before_window) continue;
    BoundOperator early{
        .name = "lookup", .spec = std::move(split.before_window), .at = each.at, .table_reads = each.table_reads};
    each.spec = std::move(split.aggregate);
    if (!split.items_look_up) each.table_reads.clear();
    operators.insert(operators.begin() + static_cast<std::ptrdiff_t>(op++ - 1), std::move(early));
  }
}

void apply_time_per_key(std::vector<BoundOperator>& operators, const EventTimeSettings& event_time) {
  const auto first = std::ranges::find_if(operators, &depends_on_time_or_order);
  if (first == operators.end()) return;
  if (OperatorSpecPtr changed = first->spec->with_time_per_key(event_time)) first->spec = std::move(changed);
}

}  // namespace

bool depends_on_time_or_order(const BoundOperator& op) {
  return op.spec->needs_time() || op.spec->needs_order() || !op.table_reads.empty();
}

OperatorFlags fused_flags(std::span<const BoundOperator> operators, std::size_t op) {
  const OperatorSpec& spec = *operators[op].spec;
  const OperatorSpecPtr both = op + 1 < operators.size() ? spec.fused_with(*operators[op + 1].spec) : nullptr;
  return both ? both->flags() : spec.flags();
}

std::vector<BoundOperator> fuse(std::vector<BoundOperator> operators) {
  return fuse_neighbours(std::move(operators), false);
}

std::vector<BoundOperator> rewrite(std::vector<BoundOperator> operators, StreamSettings& settings, bool fast_paths) {
  std::erase_if(operators, [&](const BoundOperator& each) { return each.spec->configure(settings); });
  look_up_before_windows(operators);
  operators = partition(std::move(operators), nullptr);
  if (settings.event_time) apply_event_time(operators, *settings.event_time);
  operators = fuse_neighbours(std::move(operators), !fast_paths);
  for (BoundOperator& each : operators) {
    if (OperatorSpecPtr general = fast_paths ? nullptr : each.spec->without_fast_paths())
      each.spec = std::move(general);
  }
  if (settings.event_time && settings.event_time->per_key > 0) apply_time_per_key(operators, *settings.event_time);
  return operators;
}

}  // namespace varpulis::catalog
