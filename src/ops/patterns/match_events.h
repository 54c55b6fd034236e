#pragma once
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "data/kept_rows.h"
#include "ops/patterns/element_evaluation.h"
#include "ops/patterns/index_keys.h"
#include "ops/patterns/match_cause.h"
#include "ops/patterns/match_plan.h"
#include "pattern/events.h"

namespace varpulis::ops {

using data::KeptRows;

/// The rows of an epoch as the events of a pattern: local conditions are evaluated for whole columns, the others where a matcher asks.
class MatchEvents final : public pattern::Events {
 public:
  explicit MatchEvents(std::shared_ptr<const MatchPlan> plan);
  ~MatchEvents() override;

  /// An epoch or a deadline; the context stays until end(), and the rows, if there are any.
  void begin(const data::Rows& rows, catalog::OperatorContext& context);
  /// Replaces the context of begin() for conditions that are evaluated later.
  void set_context(catalog::OperatorContext& context) { context_ = &context; }
  /// What is evaluated for kept events from now on is due to this.
  void set_cause(const MatchCause& cause) { cause_ = cause; }
  void set_row(std::uint32_t index, std::uint32_t list) {
    cause_.index = index;
    cause_.list = list;
  }
  /// Copies of what runs have taken become independent of the rows. Call Runs::settle() behind it, then forget().
  void end();
  [[nodiscard]] bool is_outlier(std::uint32_t event) const {
    return context_->epoch.is_outlier(rows_->position(event), rows_->time(event));
  }
  [[nodiscard]] std::size_t size() const { return rows_ == nullptr ? 0 : rows_->size(); }

  [[nodiscard]] data::Value key(std::uint32_t column, std::uint32_t event) const override { return keys_[column]->value(event); }
  [[nodiscard]] data::Value slot(std::uint32_t slot, std::uint32_t event) const override;
  [[nodiscard]] bool holds(std::uint32_t item, std::uint32_t event, std::span<const data::Value> captured) override;
  [[nodiscard]] data::Value limit(std::uint32_t item, std::span<const data::Value> captured) override;
  [[nodiscard]] data::Value time_limit(std::uint32_t event, std::span<const data::Value> captured) override;
  [[nodiscard]] pattern::IndexKey probe_of_event(std::uint32_t item, std::uint32_t probe,
                                                 std::uint32_t event) override {
    return index_keys_.of_event(item, probe, event);
  }
  [[nodiscard]] pattern::IndexKey probe_of_run(std::uint32_t item, std::uint32_t probe,
                                               std::span<const data::Value> captured) override {
    return index_keys_.of_run(item, probe, captured);
  }
  [[nodiscard]] pattern::IndexKey link(std::uint32_t step, std::uint32_t row) override {
    return index_keys_.of_link(step, kept_, row);
  }
  /// Whether a filter after the pattern is sure to reject the match.
  [[nodiscard]] bool is_rejected(const pattern::Match& match, const pattern::MatchElements& elements) {
    return screen_.rejects(match, elements, kept_);
  }
  [[nodiscard]] bool related(std::uint32_t step, std::uint32_t event, std::span<const data::Value> captured) override;
  [[nodiscard]] std::uint32_t keep(std::uint32_t step, std::uint32_t event) override {
    return plan_->keeps_rows[step] ? keep_to_compare(event) : pattern::none;
  }
  [[nodiscard]] std::uint32_t keep_to_compare(std::uint32_t event) override;
  void add_reference(std::uint32_t row) override {
    if (KeptRows::is_of_epoch(row)) ++references_of_event_[row & ~KeptRows::id_of(0)];
    else ++references_[row];
  }
  void release(std::uint32_t row) override;
  [[nodiscard]] std::uint32_t settled(std::uint32_t row) const override;
  [[nodiscard]] data::Value argument(std::uint32_t value, std::uint32_t row) const override;
  [[nodiscard]] data::Value slot_of_kept(std::uint32_t slot, std::uint32_t row) const override;
  [[nodiscard]] bool related_kept(std::uint32_t step, std::uint32_t row, std::span<const data::Value> captured) override;
  [[nodiscard]] bool holds_for_kept(std::uint32_t item, std::uint32_t row, std::span<const data::Value> captured) override;

  [[nodiscard]] KeptRows& rows() { return kept_; }
  [[nodiscard]] const KeptRows& rows() const { return kept_; }
  /// See data/resident_bytes.h.
  [[nodiscard]] std::uint64_t resident_bytes() const;
  /// Makes a row kept with one reference, for loading.
  std::uint32_t restore(const data::Map& fields) { return adopt(kept_.keep(fields)); }
  /// The same for a row that was just added to rows().
  std::uint32_t adopt(std::uint32_t id);

 private:
  [[nodiscard]] data::Value field_of(std::uint32_t value, std::uint32_t row) const;
  struct Evaluations {
    std::unique_ptr<catalog::RowEvaluation> residual, to_previous, limit;  // null where there is none
  };
  /// Whether a condition holds for a row of an evaluation. If it has no value, that is told where the cause stands.
  [[nodiscard]] bool evaluate(catalog::RowEvaluation& evaluation, const catalog::BoundExpression& expression, std::uint32_t row,
                              std::span<const data::Value> captured, const MatchCause& cause);
  [[nodiscard]] data::Rows row_of_deadline() const;
  /// Rows that were kept in earlier epochs as a batch, so that conditions can be evaluated for them again and again.
  struct EarlierRows;
  [[nodiscard]] bool is_true_for_kept(std::uint32_t item, bool to_previous, std::uint32_t row, std::span<const data::Value> captured);
  void forget_unbatched();
  void find_siblings();
  void find_lookups();
  void find_numbers();

  std::shared_ptr<const MatchPlan> plan_;
  KeptRows kept_;
  std::vector<Evaluations> evaluations_;          // by item
  std::unique_ptr<catalog::RowEvaluation> time_limit_;  // null: it is a constant
  IndexKeys index_keys_{*plan_};
  MatchScreen screen_{plan_->screen};
  std::vector<std::unique_ptr<ElementEvaluation>> computed_;  // by value; null where it is of a field
  std::vector<std::uint32_t> references_;         // by id of kept row
  std::vector<std::shared_ptr<EarlierRows>> earlier_;  // by id of kept row; null: in none yet
  std::vector<std::uint32_t> place_in_earlier_;        // likewise
  std::vector<std::uint32_t> unbatched_;               // kept rows that may be in none yet
  std::size_t unbatched_max_ = 1024;                   // before those that are not kept any more are looked for
  std::uint64_t epoch_ = 1;
  // Of the epoch.
  const data::Rows* rows_ = nullptr;
  MatchCause cause_;
  catalog::OperatorContext* context_ = nullptr;
  std::vector<catalog::Suspect> suspects_;                                                 // of one evaluation
  std::vector<std::pair<const catalog::BoundExpression*, catalog::NoValueCause>> warned_;  // because of a row
  data::Buffer<std::uint64_t> items_, roots_, positions_;
  data::Buffer<std::int64_t> times_;
  data::Buffer<std::uint32_t> ids_;               // of rows
  data::Buffer<std::uint8_t> follows_sibling_;
  // Roots of the events at the last position: it may go on with the next rows. Beyond a few they are looked up.
  std::uint64_t last_position_ = UINT64_MAX;
  std::vector<std::uint64_t> roots_there_;
  std::unordered_set<std::uint64_t> many_roots_there_;
  std::vector<data::ColumnPtr> keys_;             // by key column
  std::vector<const data::Column*> slots_;        // by slot; null: no such field
  std::vector<Lookup> lookups_;                   // by item
  std::vector<data::ColumnPtr> slot_columns_;     // by slot, of the events alone, where numbers are asked for
  std::vector<Numbers> key_numbers_, slot_numbers_;
  data::Buffer<std::uint32_t> references_of_event_;  // to rows of the epoch, by batch row
  std::vector<std::uint32_t> kept_events_;        // batch rows that were kept
  std::vector<std::uint32_t> settled_;            // ids, parallel
  data::Buffer<std::uint32_t> event_of_row_;      // by batch row that was kept
  data::Buffer<std::uint32_t> place_;             // in kept_events_, by batch row
};

}  // namespace varpulis::ops
