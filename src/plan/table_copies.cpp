#include "plan/table_copies.h"

#include <algorithm>

#include "catalog/table.h"

namespace varpulis::plan {
namespace {

/// Every copy would pass the table's rows on, and repeat the effects of the operators before it.
bool can_be_copied(const Plan& plan, const Stage& table, const CopiedTables& copied) {
  const auto reads_it = [&](const Stage& other) { return std::ranges::binary_search(other.upstream, table.rank); };
  const auto only_sorts = [](const catalog::BoundOperator& op) {
    return op.spec->flags().sorts_by != catalog::SortKey::none;
  };
  return table.upstream.empty() && table.settings.context.empty() &&
         std::ranges::count(plan.timers, table.rank, &Timer::stage) == 0 &&
         std::ranges::includes(copied, table.tables) && std::ranges::none_of(plan.stages, reads_it) &&
         std::all_of(table.operators.begin(), table.operators.end() - 1, only_sorts);
}

bool shares_input_with_others(const Plan& plan, const Stage& table, const CopiedTables& copied) {
  return std::ranges::any_of(plan.stages, [&](const Stage& other) {
    return !copied.contains(other.rank) &&
           std::ranges::find_first_of(other.input_types, table.input_types) != other.input_types.end();
  });
}

bool is_valid(const Plan& plan, const CopiedTables& copied, bool by_type) {
  return std::ranges::all_of(copied, [&](std::uint32_t rank) {
    const Stage& table = plan.stages[rank];
    return can_be_copied(plan, table, copied) && !(by_type && shares_input_with_others(plan, table, copied));
  });
}

}  // namespace

CopiedTables choose_copied_tables(const Plan& plan, std::span<const Component> components, bool by_type,
                                  const std::function<std::size_t(const CopiedTables&)>& quality) {
  CopiedTables copied;
  for (const Component& component : components) {
    for (const std::uint32_t rank : component.tables) {
      if (can_be_copied(plan, plan.stages[rank], copied)) copied.insert(rank);
    }
  }
  for (std::size_t before = 0; by_type && before != copied.size();) {
    before = copied.size();
    std::erase_if(copied, [&, all = copied](std::uint32_t rank) {
      return !can_be_copied(plan, plan.stages[rank], all) || shares_input_with_others(plan, plan.stages[rank], all);
    });
  }
  if (copied.empty()) return copied;
  CopiedTables all = copied;
  std::size_t best = quality(copied);
  for (std::size_t before = 0; before != copied.size();) {
    before = copied.size();
    for (const std::uint32_t rank : CopiedTables(copied)) {
      CopiedTables fewer = copied;
      fewer.erase(rank);
      if (!is_valid(plan, fewer, by_type)) continue;
      if (const std::size_t own = quality(fewer); own >= best) {
        best = own;
        copied = std::move(fewer);
      }
    }
  }
  const std::size_t without = quality({});
  if (best == 0 && without == 0) return all;  // the obstacle to report is one that copies do not remove
  return without >= best ? CopiedTables() : copied;
}

bool reads_all_rows(const Division& division, std::uint32_t rank, std::string_view type) {
  // A tombstone has no table key to be routed by.
  return std::ranges::binary_search(division.copied, rank) || type.ends_with(catalog::tombstone_suffix);
}

}  // namespace varpulis::plan
