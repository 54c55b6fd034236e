#include "runtime/prefilter.h"

#include <unordered_map>

#include "catalog/evaluate.h"
#include "runtime/prefilter_batch.h"
#include "runtime/prefilter_slices.h"

namespace varpulis::runtime {
namespace {

/// The prefilter's bitmaps span the whole batch. For a smaller fraction of it, the condition itself is cheaper.
constexpr std::size_t batch_rows_per_row_max = 2048;
/// Worker threads can be in different epochs.
constexpr std::size_t cached_batches_max = 16;

class PrefilteredWhere final : public catalog::Operator {
 public:
  PrefilteredWhere(Prefilter& prefilter, const catalog::OperatorSpec& spec)
      : prefilter_(prefilter), condition_(spec.condition()), where_(spec.make()) {}

  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    const data::Rows candidates = prefilter_.candidates(*condition_, rows, context.evaluation);
    if (!candidates.empty()) where_->process(candidates, context, out);
  }

 private:
  Prefilter& prefilter_;
  catalog::ExpressionPtr condition_;
  std::unique_ptr<catalog::Operator> where_;  // stateless
};

/// The conditions that see all input events of a type.
std::vector<catalog::ExpressionPtr> conditions_on_raw_rows(const plan::Plan& plan) {
  std::vector<catalog::ExpressionPtr> conditions;
  for (const plan::Stage& stage : plan.stages) {
    if (!stage.upstream.empty()) continue;
    for (const plan::Input& input : stage.inputs) {
      const bool has_operator = !stage.operators.empty();
      if (input.filter) conditions.push_back(input.filter);
      else if (auto first = has_operator ? stage.operators.front().spec->condition() : nullptr)
        conditions.push_back(std::move(first));
    }
  }
  return conditions;
}

}  // namespace

struct PrefilterResults {
  explicit PrefilterResults(const plan::PrefilterGroup& group) : on_demand(group) {}
  PrefilterBatch on_demand;
  std::unique_ptr<PrefilterSlices> sliced;  // for the conditions on raw rows; null: the batch is not divided
};

struct Prefilter::Index {
  struct Place {
    std::size_t group, condition;
    bool is_on_raw_rows = false;
  };
  std::vector<plan::PrefilterGroup> groups;
  std::unordered_map<const catalog::BoundExpression*, Place> places;
  std::vector<std::vector<std::size_t>> on_raw_rows;  // by group: indexes of conditions
  std::size_t threads = 1;

  [[nodiscard]] std::shared_ptr<PrefilterResults> make_results(std::size_t group, const data::Rows& rows,
                                                               const data::Epoch& epoch) const {
    auto results = std::make_shared<PrefilterResults>(groups[group]);
    const std::size_t slices = PrefilterSlices::count_for(*rows.batch, threads);
    const auto is_source = [&](const data::Rows& raw) { return raw.batch == rows.batch && raw.selection.is_all(); };
    if (slices > 1 && std::ranges::any_of(epoch.types, is_source))
      results->sliced = std::make_unique<PrefilterSlices>(groups[group], on_raw_rows[group], slices);
    return results;
  }
};

/// The results for recent batches. It does not keep their events alive.
class Prefilter::Cache {
 public:
  [[nodiscard]] std::shared_ptr<PrefilterResults> results(const Index& index, std::size_t group, const data::Rows& rows,
                                                          const data::Epoch& current) {
    const std::uint64_t epoch = current.first_position;
    const MutexLock lock(mutex_);
    for (const Entry& entry : entries_) {
      if (entry.epoch == epoch && entry.is_of(rows) && entry.type == *rows.type) return entry.results;
    }
    std::erase_if(entries_, [&](const Entry& entry) {
      return entry.batch.expired() || (entry.is_of(rows) && entry.epoch != epoch);
    });
    if (entries_.size() == cached_batches_max) entries_.erase(entries_.begin());
    entries_.push_back({rows.batch, epoch, *rows.type, index.make_results(group, rows, current)});
    return entries_.back().results;
  }

 private:
  struct Entry {
    std::weak_ptr<const data::Batch> batch;
    std::uint64_t epoch;  // its first position: the next epoch may reuse the batch object (data/recycled.h)
    std::string type;     // decides what `T.field` means
    std::shared_ptr<PrefilterResults> results;

    [[nodiscard]] bool is_of(const data::Rows& rows) const {
      return !batch.owner_before(rows.batch) && !rows.batch.owner_before(batch);
    }
  };
  Mutex mutex_;
  std::vector<Entry> entries_ VARPULIS_GUARDED_BY(mutex_);
};

std::shared_ptr<Prefilter> Prefilter::make(std::span<const plan::Plan* const> plans, std::size_t threads) {
  auto index = std::make_shared<Index>();
  index->groups = plan::prefilter_groups(plans);
  if (index->groups.empty()) return nullptr;
  for (std::size_t group = 0; group < index->groups.size(); ++group) {
    const std::vector<plan::PrefilteredCondition>& conditions = index->groups[group].conditions;
    for (std::size_t i = 0; i < conditions.size(); ++i)
      index->places.emplace(conditions[i].condition.get(), Index::Place{group, i});
  }
  index->threads = threads;
  index->on_raw_rows.resize(index->groups.size());
  for (const plan::Plan* const each : plans) {
    for (const catalog::ExpressionPtr& condition : conditions_on_raw_rows(*each)) {
      const auto found = index->places.find(condition.get());
      if (found == index->places.end() || std::exchange(found->second.is_on_raw_rows, true)) continue;
      index->on_raw_rows[found->second.group].push_back(found->second.condition);
    }
  }
  return std::make_shared<Prefilter>(std::move(index));
}

Prefilter::Prefilter(std::shared_ptr<const Index> index) : index_(std::move(index)), caches_(index_->groups.size()) {}

Prefilter::~Prefilter() = default;

data::Rows Prefilter::candidates(const catalog::BoundExpression& condition, const data::Rows& rows,
                                 const catalog::EvaluationContext& context) {
  const auto found = index_->places.find(&condition);
  if (found == index_->places.end() || rows.empty() || rows.types || !rows.type || context.epoch == nullptr)
    return rows;
  if (rows.size() * batch_rows_per_row_max < rows.batch->rows) return rows;
  const Index::Place place = found->second;
  const plan::PrefilterGroup& group = index_->groups[place.group];
  const auto results = caches_[place.group].results(*index_, place.group, rows, *context.epoch);
  if (results->sliced && place.is_on_raw_rows) return results->sliced->candidates(place.condition, rows, context);
  return results->on_demand.candidates(group.conditions[place.condition], rows, context);
}

data::Bitmap Prefilter::evaluate(const catalog::BoundExpression& condition, const data::Rows& rows,
                                 catalog::EvaluationContext& context, catalog::Effects& effects) {
  const data::Rows remaining = candidates(condition, rows, context);
  if (remaining.size() == rows.size()) return catalog::evaluate_condition(condition, rows, context, effects);
  data::Bitmap passes(rows.size(), false);
  if (remaining.empty()) return passes;
  std::size_t at = 0;
  catalog::evaluate_condition(condition, remaining, context, effects).for_each([&](std::size_t i) {
    if (rows.selection.is_all()) at = remaining.row(i);
    while (rows.row(at) != remaining.row(i)) ++at;
    passes.set(at);
  });
  return passes;
}

std::unique_ptr<catalog::Operator> Prefilter::make_operator(const catalog::OperatorSpec& spec) {
  if (!index_->places.contains(spec.condition().get())) return nullptr;
  return std::make_unique<PrefilteredWhere>(*this, spec);
}

}  // namespace varpulis::runtime
