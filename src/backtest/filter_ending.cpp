#include "backtest/filter_ending.h"

#include "backtest/scorer.h"
#include "runtime/stage_runner.h"

namespace varpulis::backtest {
namespace {

// Scores many subsets of the same rows, 64 rows at a time.
/// What each of some rows would be worth as an alert.
class AlertBits {
 public:
  /// Of the rows of a stage; `timelines` as Scorer::timelines() gives them. `scorer` outlives this.
  AlertBits(const Scorer& scorer, const data::Rows& rows, const std::vector<Scorer::Timeline>& timelines,
            const RaiseTimes& times, std::uint32_t stage);

  /// Counts the rows whose bits are set.
  void add(Tally& tally, const data::Bitmap& alerts) const;

 private:
  struct Hit {
    EventTime raised;
    std::uint32_t row = 0;
  };
  const Scorer& scorer_;
  data::Bitmap is_later_, is_hit_;
  std::map<std::uint32_t, std::vector<Hit>> hits_;  // by the incident that they find, each in the order of raising
};

AlertBits::AlertBits(const Scorer& scorer, const data::Rows& rows, const std::vector<Scorer::Timeline>& timelines,
                     const RaiseTimes& times, std::uint32_t stage)
    : scorer_(scorer), is_later_(rows.size(), false), is_hit_(rows.size(), false) {
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    const EventTime time = rows.time(i);
    if (scorer.half(time) == 1) is_later_.set(i);
    scorer.for_each_incident(timelines.empty() ? 0 : timelines[i], time, [&](std::uint32_t incident) {
      is_hit_.set(i);
      if (scorer.finds(incident, time)) hits_[incident].push_back({.raised = times.of_row(stage, rows, i), .row = i});
    });
  }
  for (auto& [incident, hits] : hits_) {
    if (!std::ranges::is_sorted(hits, {}, &Hit::raised)) std::ranges::sort(hits, {}, &Hit::raised);
  }
}

void AlertBits::add(Tally& tally, const data::Bitmap& alerts) const {
  const auto count = [](std::uint64_t word) { return word == 0 ? 0 : static_cast<std::uint64_t>(std::popcount(word)); };
  std::uint64_t any_hit = 0;
  for (std::size_t w = 0; w < alerts.word_count(); ++w) {
    const std::uint64_t word = alerts.words()[w];
    if (word == 0) continue;
    const std::uint64_t later = is_later_.words()[w];
    const std::uint64_t hit = word & is_hit_.words()[w];
    any_hit |= hit;
    if (!scorer_.counts_alerts()) continue;
    tally.alerts[0] += count(word & ~later);
    tally.alerts[1] += count(word & later);
    tally.hits[0] += count(hit & ~later);
    tally.hits[1] += count(hit & later);
  }
  if (any_hit == 0) return;
  for (const auto& [incident, hits] : hits_) {
    if (!tally.first_raised.empty() && tally.first_raised[incident] <= hits.front().raised) continue;
    const auto first = std::ranges::find_if(hits, [&](const Hit& hit) { return alerts[hit.row]; });
    if (first != hits.end()) scorer_.add_raised(tally, incident, first->raised);
  }
}

using vpl::BinaryOperator;

bool is_connective(BinaryOperator op) { return op == BinaryOperator::logical_and || op == BinaryOperator::logical_or; }

void expose(vpl::Expression& condition) {
  auto* binary = std::get_if<vpl::Binary>(&condition.node);
  if (binary == nullptr || !is_connective(binary->op)) return;
  binary->op = BinaryOperator::logical_and;
  expose(*binary->left);
  expose(*binary->right);
}

/// A part of a condition that has no `and` or `or` at its top.
struct Leaf {
  std::size_t op = 0;
  SourceSpan at;
  Mask mask = 0;
  std::vector<Condition> variants;
  std::vector<data::Bitmap> holds;  // by variant, of the rows at hand
  std::vector<bool> is_known;       // likewise
};

/// A step of the conditions in postfix order.
struct Term {
  enum class Kind : std::uint8_t { leaf, both, either };
  Kind kind = Kind::leaf;
  std::size_t leaf = 0;
};

class FilterEnding final : public Ending {
 public:
  FilterEnding(const Setting& setting, const FilterEndingPlace& place, const plan::Plan& first)
      : setting_(setting),
        first_(first),
        heads_(place.heads),
        limits_(place.limits),
        times_(place.times),
        emit_(place.stage),
        tallies_(setting.grid, 0) {
    emit_.operators = {place.stage.operators[place.emit]};
    emit_runner_ = std::make_unique<runtime::StageRunner>(emit_);
    for (std::size_t op = place.first; op < place.emit; ++op) {
      add_terms(op, *setting.dependence.call_of(place.stage, op)->arguments.front().value);
      if (op > place.first) terms_.push_back({.kind = Term::Kind::both});
    }
    Mask mask = heads_ | limits_.mask;
    for (const Leaf& leaf : leaves_) mask |= leaf.mask;
    tallies_ = Tallies(setting.grid, mask);
    stack_.resize(leaves_.size());
  }

  /// False: the analysis has taken a condition apart in another way.
  Result<bool> compile() {
    const Grid& grid = setting_.grid;
    for (Leaf& leaf : leaves_) {
      for (std::size_t variant = 0; variant < grid.variants(leaf.mask); ++variant) {
        VARPULIS_TRY(const auto plan, setting_.conjuncts.plan(grid.combination_of(variant, leaf.mask)));
        const std::vector<catalog::BoundOperator>& operators = plan->stages[emit_.rank].operators;
        if (leaf.op >= operators.size()) return false;
        const auto found = std::ranges::find(operators[leaf.op].conjuncts, leaf.at, &catalog::Conjunct::at);
        if (found == operators[leaf.op].conjuncts.end()) return false;
        leaf.variants.push_back({.plan = plan.get(), .rank = emit_.rank, .expression = found->holds});
      }
      leaf.holds.resize(leaf.variants.size());
    }
    return true;
  }

  void take(std::size_t head, const data::Rows& rows, const data::Epoch& epoch) override {
    const Grid& grid = setting_.grid;
    const std::size_t base = grid.combination_of(head, heads_);
    if (terms_.empty() && limits_.mask == 0)
      return setting_.scorer.add(tallies_.of(grid, base), with_keys(rows, epoch), times_, emit_.rank);
    const AlertBits worth(setting_.scorer, rows, setting_.scorer.timelines(with_keys(rows, epoch)), times_, emit_.rank);
    for (Leaf& leaf : leaves_) leaf.is_known.assign(leaf.variants.size(), false);
    if (limits_.mask != 0) within_ = matches_within(limits_, rows);
    const Mask own = tallies_.mask & ~heads_;
    for (std::size_t variant = 0, count = grid.variants(own); variant < count; ++variant) {
      const std::size_t combination = base + grid.combination_of(variant, own);
      worth.add(tallies_.of(grid, combination), passing(combination, rows, epoch));
    }
  }
  [[nodiscard]] const Tallies& tallies() const override { return tallies_; }

 private:
  void add_terms(std::size_t op, const vpl::Expression& condition) {
    const auto* binary = std::get_if<vpl::Binary>(&condition.node);
    if (binary != nullptr && is_connective(binary->op)) {
      add_terms(op, *binary->left);
      add_terms(op, *binary->right);
      terms_.push_back({.kind = binary->op == BinaryOperator::logical_and ? Term::Kind::both : Term::Kind::either});
      return;
    }
    terms_.push_back({.kind = Term::Kind::leaf, .leaf = leaves_.size()});
    leaves_.push_back({.op = op, .at = condition.at, .mask = setting_.dependence.of(condition)});
  }

  /// The rows with the fields that they would have as alerts, as far as these matter.
  data::Rows with_keys(const data::Rows& rows, const data::Epoch& epoch) {
    if (setting_.scorer.key_columns().empty()) return rows;
    catalog::EvaluationContext evaluation = evaluation_of(first_, emit_.rank, epoch);
    data::Rows alerts = emit_runner_->advance(rows, {}, {.epoch = epoch, .evaluation = evaluation}).rows;
    (void)emit_runner_->take_effects();
    return alerts;
  }

  const data::Bitmap& passing(std::size_t combination, const data::Rows& rows, const data::Epoch& epoch) {
    std::size_t depth = 0;
    for (const Term& term : terms_) {
      if (term.kind != Term::Kind::leaf) {
        --depth;
        if (term.kind == Term::Kind::both) stack_[depth - 1] &= stack_[depth];
        else stack_[depth - 1] |= stack_[depth];
        continue;
      }
      Leaf& leaf = leaves_[term.leaf];
      const std::size_t variant = setting_.grid.variant_of(combination, leaf.mask);
      if (!leaf.is_known[variant]) leaf.holds[variant] = leaf.variants[variant].holds(rows, epoch);
      leaf.is_known[variant] = true;
      stack_[depth++] = leaf.holds[variant];
    }
    if (limits_.mask == 0) return stack_.front();
    const data::Bitmap& within = within_[setting_.grid.variant_of(combination, limits_.mask)];
    if (terms_.empty()) return within;
    return stack_.front() &= within;
  }

  Setting setting_;
  const plan::Plan& first_;
  Mask heads_;
  TimeLimits limits_;
  const RaiseTimes& times_;
  std::vector<data::Bitmap> within_;  // by variant of the limits, of the rows at hand
  plan::Stage emit_;
  std::unique_ptr<runtime::StageRunner> emit_runner_;
  std::vector<Leaf> leaves_;
  std::vector<Term> terms_;
  std::vector<data::Bitmap> stack_;
  Tallies tallies_;
};

}  // namespace

void expose_alternatives(vpl::Program& program) {
  for (vpl::Statement& statement : program.statements) {
    auto* stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr) continue;
    for (vpl::Link& link : stream->links) {
      auto* call = std::get_if<vpl::Call>(&link);
      if (call == nullptr || call->arguments.empty() || !call->arguments.front().value) continue;
      const std::string& name = call->name.text;
      if (name == "where" || name == "filter" || name == "having") expose(*call->arguments.front().value);
    }
  }
}

bool is_plain_filter(const Setting& setting, const plan::Stage& stage, std::size_t op) {
  return stage.operators[op].spec->condition() != nullptr && setting.dependence.call_of(stage, op) != nullptr;
}

bool is_plain_emit(const Setting& setting, const plan::Stage& stage, std::size_t op) {
  const vpl::Call* const call = setting.dependence.call_of(stage, op);
  if (call == nullptr || stage.operators[op].name != "emit") return false;
  if (stage.operators[op].spec->state_scope().rows != catalog::StateScope::Rows::none) return false;
  return std::ranges::none_of(setting.scorer.key_columns(), [&](const std::string& column) {
    const vpl::Expression* const value = emitted_as(*call, column);
    return value != nullptr && setting.dependence.of(*value) != 0;
  });
}

Result<std::unique_ptr<Ending>> make_filter_ending(const Setting& setting, const FilterEndingPlace& place) {
  VARPULIS_TRY(const auto first, setting.variants.plan(0));
  auto ending = std::make_unique<FilterEnding>(setting, place, *first);
  const Result<bool> is_compiled = ending->compile();
  // What is wrong with a value is told by the program as it is written.
  return std::unique_ptr<Ending>(is_compiled && *is_compiled ? std::move(ending) : nullptr);
}

}  // namespace varpulis::backtest
