#pragma once
// What the two operators with windows share: they take rows and time to the policy, and give what happened to their consumer.
#include "catalog/shown_state.h"
#include "catalog/state_conversion.h"
#include "catalog/timed_operator.h"
#include "ops/event_time/event_time_window.h"
#include "ops/windows/window_keys.h"
#include "ops/windows/window_policy.h"
#include "ops/windows/window_spellings.h"

namespace varpulis::ops {

/// What `.window(...)` says.
struct WindowPlan {
  std::shared_ptr<const WindowPolicyPlan> policy;
  std::string text;                                // "10s, sliding: 4s"
  std::string holds;                               // what the window of a key keeps: "the rows of 10s"
  std::optional<catalog::PartitionKey> partition;
  std::optional<EventTimeWindow> event_time;       // windows of time: what they are under `.watermark`
  bool is_single_row = false;                      // a count window of one row, which therefore never waits
  bool tells_span = false;                         // the rows of a window say when it began and ended
  bool holds_every_row = false;                    // its readers wait for the oldest row, not for an aggregate
  std::uint8_t marks_of_rows = 0xff;               // those that released rows keep
  bool defers_arguments = false;                   // see catalog::deferred_arguments_mark
  [[nodiscard]] catalog::OperatorFlags flags() const;
  [[nodiscard]] std::string describe() const;
  /// describe() without `time:`, on which the stored state does not depend.
  [[nodiscard]] std::string state_key() const;
  [[nodiscard]] catalog::StateScope state_scope() const;
  [[nodiscard]] catalog::HistoryUse history_use() const;
  /// `key` is that of the operator, which may extend state_key().
  [[nodiscard]] std::optional<catalog::StateConversion> conversion_from(std::string_view saved_key,
                                                                        std::string_view key) const;
  /// The key of which something is kept for ever; null: time ends that, or there is one window.
  [[nodiscard]] catalog::ExpressionPtr kept_for_ever() const { return partition && policy->keeps_keys() ? partition->key : nullptr; }
};

class WindowedOperator : public catalog::TimedOperator, public catalog::ShowsState {
 public:
  /// `tells_spans`: consume() is also told when each window began and ended.
  WindowedOperator(const std::shared_ptr<const WindowPlan>& plan, bool tells_spans);

  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) final;
  void advance(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) final;
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() final { return policy_->next_deadline(); }
  void begin_batch(const data::Rows& rows, catalog::OperatorContext& context) final;
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) final;
  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) final;
  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) final;
  [[nodiscard]] EventTime deadline_lower_bound() final;
  [[nodiscard]] EventTime output_time_lower_bound() final { return policy_->output_time_lower_bound(); }
  void finish(catalog::OperatorContext& context, catalog::Emitter& out) final;
  void show_state(catalog::StateViewer& viewer, catalog::OperatorContext& context) final;

  void save(state::SnapshotWriter& to) const override;
  Result<void> load(state::SnapshotReader& from) override;
  /// As WindowPolicy::lengthen().
  void lengthen(std::uint64_t added) { policy_->lengthen(added); }

 protected:
  /// What the policy said of `rows` (none for deadlines and the end of input).
  virtual void consume(const data::Rows& rows, WindowChanges& changes, catalog::OperatorContext& context, catalog::Emitter& out) = 0;
  void allow_fast_paths() { policy_->allow_fast_paths(); }
  /// Keys whose windows hold something.
  [[nodiscard]] std::uint64_t keys_in_use() const { return std::min(policy_->occupied(), keys_.size()); }
  /// The keys of the windows that come out, one for each emitting step; null without partition. For consume().
  [[nodiscard]] data::ColumnPtr emitted_keys() const;
  /// Every slot is below.
  [[nodiscard]] std::uint32_t slots() const { return keys_.slot_end(); }
  /// As WindowPolicy::rows().
  [[nodiscard]] std::uint64_t rows_in(std::uint32_t slot) const { return policy_->rows(slot); }
  [[nodiscard]] std::uint64_t windows_bytes() const { return keys_.bytes() + policy_->bytes(); }

 private:
  [[nodiscard]] static data::KeysPtr without_outlier_times(data::Keys keys, const data::Epoch& epoch);
  void begin_changes(const data::Rows& rows, catalog::OperatorContext& context);
  void apply_changes(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out);
  [[nodiscard]] WindowSpellings initial_spellings() const;
  void forget_idle_keys();

  WindowKeys keys_;
  std::uint32_t next_idle_ = 0;  // where the search for idle keys goes on
  std::unique_ptr<WindowPolicy> policy_;
  bool is_sliding_;
  WindowSpellings spellings_;
  data::ColumnPtr spelled_keys_;  // of the call at hand, once spellings differ
  WindowRows seen_;               // of the call at hand
  data::KeysPtr seen_keys_;       // what seen_ points into
  WindowChanges changes_;  // of the call at hand; kept for its memory
};

}  // namespace varpulis::ops
