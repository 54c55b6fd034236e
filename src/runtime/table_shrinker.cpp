#include "runtime/table_shrinker.h"

#include <algorithm>

#include "base/assert.h"
#include "catalog/budget_account.h"
#include "state/redistribution.h"

namespace varpulis::runtime {
namespace {

constexpr std::uint64_t shrunk_entries_min = 8'192, sparse_ratio = 4;
constexpr std::uint64_t sample_rows = 2'048, sample_ns = 10 * ns_per_s;
constexpr std::uint64_t patience_first = ns_per_minute, patience_max = 60 * ns_per_minute;

std::uint64_t clock_distance(std::int64_t from, std::int64_t to) {
  return static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
}

std::string compact_state(const catalog::OperatorSpec& spec, const catalog::Operator& op) {
  const auto save = [&op](state::SnapshotWriter& to) { op.save(to); };
  // Windows store the numbers of their keys, which would leave the same gaps.
  if (spec.flags().is_time_window && spec.state_scope().rows == catalog::StateScope::Rows::of_one_key)
    return state::renumbered(save);
  state::SnapshotWriter to;
  save(to);
  return to.take();
}

std::unique_ptr<catalog::Operator> rebuilt(const catalog::OperatorSpec& spec, catalog::Operator& op) {
  const std::string bytes = compact_state(spec, op);
  std::unique_ptr<catalog::Operator> fresh = spec.make();
  state::SnapshotReader from(bytes, spec.state_version());
  const Result<void> loaded = fresh->load(from);
  VARPULIS_ASSERT(loaded);
  std::vector<catalog::BudgetAccount*> before, after;
  op.add_accounts(before);
  fresh->add_accounts(after);
  for (std::size_t i = 0; i < after.size(); ++i) *after[i] = *before[i];
  return fresh;
}

}  // namespace

bool TableShrinker::is_sample_due(std::uint64_t rows_in, const data::Epoch& epoch) const {
  if (rows_in - sampled_rows_ >= sample_rows) return true;
  // The last entries of a burst may expire at a tick, after which no epoch follows.
  return peak_entries_ >= shrunk_entries_min &&
         (epoch.ticks > 0 || clock_distance(sampled_at_, epoch.clock.back()) >= sample_ns);
}

void TableShrinker::check(const catalog::OperatorSpec& spec, std::unique_ptr<catalog::Operator>& op,
                          std::uint64_t rows_in, const data::Epoch& epoch) {
  if (!is_sample_due(rows_in, epoch)) return;
  sampled_rows_ = rows_in;
  sampled_at_ = epoch.clock.back();
  const catalog::StateUsage usage = op->usage();
  const std::uint64_t entries = usage.keys + usage.rows;
  peak_entries_ = std::max(peak_entries_, entries);
  if (peak_entries_ < shrunk_entries_min || entries > peak_entries_ / sparse_ratio) return sparse_since_.reset();
  if (!sparse_since_) sparse_since_ = sampled_at_;
  // A fall that continues is rebuilt again at once, at a quarter of the cost each time.
  if (clock_distance(*sparse_since_, sampled_at_) < patience_ns_) return;
  op = rebuilt(spec, *op);
  peak_entries_ = entries;
  if (entries >= shrunk_entries_min) return;
  patience_ns_ = std::clamp(2 * patience_ns_, patience_first, patience_max);
}

}  // namespace varpulis::runtime
