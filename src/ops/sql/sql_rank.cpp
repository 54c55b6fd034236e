// ROW_NUMBER with a limit and without a window: stores the first rows of each key, and adds their rank.
// It emits them at the end of the input or, with `updates`, whenever a rank gets another row.
#include "catalog/budget_account.h"
#include "catalog/key_use.h"
#include "catalog/longest_wait.h"
#include "data/kept_events.h"
#include "ops/rows/budget_warning.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/row_snapshot.h"
#include "ops/sql/column_adder.h"
#include "ops/sql/sort_keys.h"
#include "ops/tables/result_keys.h"
#include "state/keyed_store.h"

namespace varpulis::ops {
namespace {

struct RankPlan {
  catalog::ExpressionPtr key;
  SortKeys order;
  std::size_t limit = 1;
  bool prefers_later = false;  // among ties
  bool emits_updates = false;
};

class SqlRankSpec final : public ColumnAdderSpec,
                          public std::enable_shared_from_this<SqlRankSpec>,
                          public catalog::UsesKeys {
 public:
  SqlRankSpec(std::vector<std::string> names, RankPlan plan)
      : ColumnAdderSpec(std::move(names)), plan_(std::move(plan)) {}

  [[nodiscard]] const RankPlan& plan() const { return plan_; }
  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override;
  [[nodiscard]] std::string describe() const override {
    std::vector<std::string> keys = plan_.order.describe();
    if (plan_.prefers_later) keys.emplace_back("arrival desc");
    return fmt::format("rank({}, by: {}, per: {}{})", plan_.limit, fmt::join(keys, ", "), plan_.key->text(),
                       plan_.emits_updates ? ", updates" : "");
  }
  void collect_fields(catalog::FieldUse& use) const override {
    plan_.key->collect_fields(use);
    plan_.order.collect_fields(use);
  }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    if (plan_.emits_updates) return {.needs_order = true};
    return {.holds_rows = true, .needs_order = true, .longest_wait = catalog::unbounded_wait};
  }
  [[nodiscard]] catalog::Lineage lineage() const override { return {.several = true, .later = true}; }
  [[nodiscard]] catalog::KeyUse key_use() const override { return {.keys = {plan_.key}}; }
  [[nodiscard]] catalog::StateScope state_scope() const override {
    if (!plan_.emits_updates) return {.hint = "rank the rows of a window instead"};
    return {
        .rows = catalog::StateScope::Rows::of_one_key, .key = plan_.key, .keys = {plan_.key}, .inherits_turns = true};
  }
  [[nodiscard]] catalog::ExpressionPtr grows_with() const override {
    return plan_.key->constant() == nullptr ? plan_.key : nullptr;
  }
  [[nodiscard]] std::string state_bound() const override {
    return fmt::format("{} row{} per key", plan_.limit, plan_.limit == 1 ? "" : "s");
  }

 private:
  RankPlan plan_;
};

/// The ids of a key's rows in the store, best first.
using Ranked = std::vector<std::uint32_t>;

class SqlRank final : public catalog::Operator {
 public:
  explicit SqlRank(std::shared_ptr<const SqlRankSpec> spec) : spec_(std::move(spec)) {}

  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    const data::Buffer<std::uint32_t> keys =
        ranks_.find_or_add(evaluate_keys({&plan_.key, 1}, rows, context), rows.size());
    const std::vector<data::ColumnPtr> columns = plan_.order.evaluate(rows, context);
    std::vector<std::uint32_t> indices, ids;
    for (std::uint32_t i = 0; i < rows.size(); ++i) {
      SortKeys::read(columns, i, candidate_);
      Ranked& ranked = ranks_[keys[i]];
      const std::size_t place = place_among(ranked);
      if (place == plan_.limit) continue;
      indices.push_back(i);
      insert(ranked, place, ids.emplace_back(store_.reserve()));
      for (std::size_t rank = place; plan_.emits_updates && rank < ranked.size(); ++rank) {
        ResultCause cause = ResultCause::of(rows, i);
        cause.list = context.next_list++;
        if (context.notes != nullptr) context.notes->inherit(cause.list, rows.list(i));
        add_result(ranked, rank, cause, rows.time(i).ns, rows.root(i));
      }
    }
    store_.fill(rows, indices, ids);
    emit_results(context, out);
    warning_.measure(*this, store_.size(), rows, context);
  }

  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override {
    if (plan_.emits_updates) return;
    const std::uint32_t position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1;
    ranks_.for_each([&](std::uint32_t key) {
      const Ranked& ranked = ranks_[key];
      for (std::size_t rank = 0; rank < ranked.size(); ++rank) {
        const std::uint32_t id = dropped_.emplace_back(ranked[rank]);
        add_result(ranked, rank, {.position = position, .list = context.next_list++, .flags = store_.flags(id)},
                   store_.time(id).ns, store_.root(id));
      }
    });
    ranks_ = state::KeyedStore<Ranked>();
    emit_results(context, out);
  }

  [[nodiscard]] EventTime output_time_lower_bound() override {
    return plan_.emits_updates || ranks_.size() == 0 ? EventTime::max() : EventTime::min();
  }
  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override { to.push_back(&account_); }
  [[nodiscard]] catalog::StateUsage usage() const override {
    const std::uint64_t per_row = sizeof(std::uint32_t) + plan_.order.size() * sizeof(data::Value);
    return {.keys = ranks_.size(),
            .rows = store_.size(),
            .bytes = ranks_.resident_bytes() + store_.resident_bytes() + store_.size() * per_row};
  }

  void save(state::SnapshotWriter& to) const override {
    ranks_.save(to, [&](std::uint32_t key) {
      to.put(std::uint64_t{ranks_[key].size()});
      for (const std::uint32_t id : ranks_[key]) {
        for (const data::Value& value : sort_keys_of(id)) to.put(value);
        save_row(store_, id, to);
      }
    });
  }

  Result<void> load(state::SnapshotReader& from) override {
    store_ = {};
    return ranks_.load(from, [&](std::uint32_t key) -> Result<void> {
      std::uint64_t count = 0;
      VARPULIS_CHECK(from.get(count));
      if (count > plan_.limit) return Error(ErrorCode::invalid_data, "corrupt snapshot: a key has too many ranks");
      for (; count > 0; --count) {
        candidate_.assign(plan_.order.size(), {});
        for (data::Value& value : candidate_) VARPULIS_CHECK(from.get(value));
        VARPULIS_TRY(const std::uint32_t id, load_row(store_, from));
        ranks_[key].push_back(id);
        store_candidate(id);
      }
      return {};
    });
  }

 private:
  [[nodiscard]] std::span<const data::Value> sort_keys_of(std::size_t id) const {
    return std::span(sort_keys_).subspan(id * plan_.order.size(), plan_.order.size());
  }

  void store_candidate(std::size_t id) {
    const std::size_t first = id * candidate_.size();
    sort_keys_.resize(std::max(sort_keys_.size(), first + candidate_.size()));
    std::ranges::move(candidate_, std::span(sort_keys_).subspan(first).begin());
  }

  /// Of `candidate_`.
  [[nodiscard]] std::size_t place_among(const Ranked& ranked) const {
    const auto stays_ahead = [this](std::uint32_t id) {
      const std::weak_ordering order = plan_.order.order(sort_keys_of(id), candidate_);
      return plan_.prefers_later ? std::is_lt(order) : std::is_lteq(order);
    };
    if (ranked.empty() || stays_ahead(ranked.back())) return ranked.size();
    return static_cast<std::size_t>(std::partition_point(ranked.begin(), ranked.end() - 1, stays_ahead) -
                                    ranked.begin());
  }

  void insert(Ranked& ranked, std::size_t place, std::uint32_t id) {
    if (ranked.size() == plan_.limit) dropped_.push_back(ranked.back());
    else ranked.emplace_back();
    store_candidate(id);
    ranked.back() = id;
    std::rotate(ranked.begin() + static_cast<std::ptrdiff_t>(place), ranked.end() - 1, ranked.end());
  }

  void add_result(const Ranked& ranked, std::size_t rank, const ResultCause& cause, std::int64_t time,
                  std::uint64_t root) {
    numbers_.integer(results_.size(), static_cast<std::int64_t>(rank + 1));
    results_.push_back(ranked[rank]);
    result_keys_.add(cause, time, root);
  }

  void emit_results(catalog::OperatorContext& context, catalog::Emitter& out) {
    if (!results_.empty()) {
      data::Rows rows = store_.gather(results_).rows;
      rows.keys = result_keys_.finish(context.epoch);
      out.emit(spec_->with_columns(std::move(rows), std::array{numbers_.finish(results_.size())}));
    }
    results_.clear();
    store_.erase(dropped_);
    dropped_.clear();
    store_.end();
  }

  std::shared_ptr<const SqlRankSpec> spec_;
  const RankPlan& plan_ = spec_->plan();
  state::KeyedStore<Ranked> ranks_;
  data::KeptEvents store_;
  data::Array sort_keys_;  // of each id in turn, so that a row needs no allocation
  catalog::BudgetAccount account_;
  BudgetWarning warning_{account_,
                         "ROW_NUMBER stores the first rows of each key regardless of the budget. Hint: use fewer keys "
                         "or a window"};
  // Of one batch:
  data::Array candidate_;
  std::vector<std::uint32_t> results_, dropped_;  // ids in the store
  data::ColumnBuilder numbers_;
  ResultKeys result_keys_;
};

std::unique_ptr<catalog::Operator> SqlRankSpec::make() const { return std::make_unique<SqlRank>(shared_from_this()); }

catalog::OperatorSpecPtr bind_sql_rank(const catalog::BoundCall& call, Diagnostics&) {
  return std::make_shared<SqlRankSpec>(
      added_names(call), RankPlan{.key = expression_argument(call, "by"),
                                  .order = SortKeys(call),
                                  .limit = static_cast<std::size_t>(call.find("limit")->constant.as_integer()),
                                  .prefers_later = call.find("latest") != nullptr,
                                  .emits_updates = call.find("updates") != nullptr});
}

}  // namespace

catalog::OperatorDescriptor sql_rank_operator() {
  return {.name = "sql.rank",
          .parameters =
              SortKeys::parameters_with({{.name = "by", .named = true},
                                         {.name = "limit", .kind = catalog::ParameterKind::integer, .named = true},
                                         added_names_parameter,
                                         optional_parameter("latest"),
                                         optional_parameter("updates")}),
          .traits = {.stateful = true},
          .bind = &bind_sql_rank};
}

}  // namespace varpulis::ops
