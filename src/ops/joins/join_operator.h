#pragma once
#include <array>
#include <memory>

#include "catalog/budget_account.h"
#include "catalog/timed_operator.h"
#include "ops/joins/join_buffer.h"
#include "ops/joins/join_input.h"
#include "ops/joins/join_results.h"
#include "ops/joins/latest_rows.h"
#include "ops/joins/pair_log.h"
#include "ops/joins/unmatched_rows.h"
#include "ops/rows/budget_warning.h"
#include "ops/rows/derived_rows.h"
#include "state/expired_keys.h"

namespace varpulis::ops {

/// The state of a join: the live rows of every key and source. An arriving row drops what its time has put outside the window, is kept, and
/// makes results with its partners. Amortised O(1) for each row that comes in order, besides its results.
///
/// Where only the latest partner counts and rows come in order of time, a table of the latest rows is all that is needed (join_in_order.cpp); from a row out
/// of order on, and until its window has passed, the lists are. Likewise all pairs of two sources are found in a PairLog (join_logged.cpp).
class JoinOperator final : public catalog::TimedOperator {
 public:
  JoinOperator(std::shared_ptr<const JoinPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type);

  void begin_batch(const data::Rows& rows, catalog::OperatorContext& context) override;
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) override;
  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) override;
  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override;
  [[nodiscard]] EventTime deadline_lower_bound() override;
  void advance(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override;
  [[nodiscard]] bool accepts_unmerged_inputs(std::span<const catalog::RowsOfType> by_type) override;
  void process_by_type(std::span<const catalog::RowsOfType> by_type, catalog::OperatorContext& context, catalog::Emitter& out) override;
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override;
  [[nodiscard]] EventTime output_time_lower_bound() override;
  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override;

  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override { to.push_back(&account_); }
  [[nodiscard]] catalog::StateUsage usage() const override;
  void save(state::SnapshotWriter& to) const override;
  Result<void> load(state::SnapshotReader& from) override;

 private:
  /// Keys without live rows that may stay in the table: finding them again is cheaper than taking them out.
  static constexpr std::size_t idle_keys_max = 16'384;

  /// What made a result: a row of the epoch, or a deadline.
  struct Cause {
    static constexpr std::uint32_t no_row = 0xffffffff;
    std::uint32_t index = no_row;
    std::uint32_t position = 0;
    std::int64_t deadline = EventTime::max().ns;
    bool inferred = false;
  };

  /// The rows that an epoch has of one source, on their way into the log.
  struct LoggedSource {
    const data::Rows* rows = nullptr;  // null: there are none
    const data::Column* keys = nullptr;
    std::size_t column = 0;  // of the keys
    data::Buffer<std::uint64_t> hashes;
  };

  void choose_way(std::span<const JoinArrival> arrivals, std::span<const std::int64_t> foreign);
  void go_in_order(std::int64_t horizon);
  void leave_order();
  void take_in_order(const JoinArrival& arrival);
  void keep_in_order(std::span<const JoinArrival> arrivals);
  void end_in_order();
  void save_in_order(state::SnapshotWriter& to) const;
  void take_by_type(std::span<const catalog::RowsOfType> by_type, catalog::OperatorContext& context,
                    catalog::Emitter& out);
  std::size_t match_by_type(const data::Epoch& epoch, std::span<const std::uint32_t> source_of_type, std::span<const data::Buffer<std::uint32_t>> keys,
                            std::span<const data::Rows* const> rows, data::Keys& results);
  void save_plain_row(std::span<const data::Value> key, std::uint32_t source, std::int64_t time, std::uint32_t fields,
                      state::SnapshotWriter& to) const;

  [[nodiscard]] bool offer_to_log(std::span<const catalog::RowsOfType> by_type);
  [[nodiscard]] bool enter_log(std::int64_t time);
  void leave_log();
  void take_logged(catalog::OperatorContext& context, catalog::Emitter& out);
  void log_rows(data::Keys& results);
  void add_logged_results(const PairLog::Row& row);
  void number_results(data::Keys& results, catalog::OperatorContext& context);
  void keep_logged(std::uint64_t first);
  void save_logged(state::SnapshotWriter& to) const;

  [[nodiscard]] std::uint64_t stored_rows() const { return buffer_.size() + latest_.size() + log_.size(); }
  void save_lists(state::SnapshotWriter& to) const;
  void keep_rows(std::span<const JoinArrival> arrivals);
  void take(JoinArrival& arrival, const data::Rows& rows, catalog::OperatorContext& context);
  void await_expiry(std::uint32_t entry);

  [[nodiscard]] std::int64_t expiry_time(std::int64_t arrival);
  void expire(std::int64_t time);
  void expire_by_foreign_row(std::int64_t time);
  void drop(JoinBuffer::Entry& entry);
  void drop_expired(JoinBuffer::Entry& entry);
  void remove(std::uint32_t id);
  [[nodiscard]] bool has_too_many(const JoinArrival& arrival, std::uint32_t position,
                                  const catalog::OperatorContext& context);
  void forget_oldest(const JoinArrival& arrival, const data::Rows& rows, catalog::OperatorContext& context);
  void drop_dominated(std::uint32_t newest);
  void forget_idle_keys();

  // join_disorder.cpp
  void begin_monitoring(const catalog::OperatorContext& context);
  [[nodiscard]] std::uint64_t short_hash_of(std::uint32_t key) const;
  void note_expired(std::uint64_t short_hash, std::uint32_t source, std::int64_t time);
  /// Call after match().
  [[nodiscard]] bool misses_partner(const JoinArrival& arrival) const;

  void match(const JoinArrival& arrival, std::uint32_t entry);
  void match_latest(const JoinArrival& arrival);
  void match_all(const JoinArrival& arrival, std::size_t source);
  [[nodiscard]] bool fits(const JoinArrival& arrival, std::uint32_t partner) const;
  [[nodiscard]] std::int64_t earliest_partner(const JoinArrival& arrival) const;
  [[nodiscard]] std::uint32_t oldest_candidate(const JoinArrival& arrival, std::size_t source) const;
  [[nodiscard]] std::uint32_t first_fitting(const JoinArrival& arrival, std::uint32_t partner) const;
  [[nodiscard]] std::uint32_t last_fitting(const JoinArrival& arrival, std::uint32_t partner) const;
  void add_result(const Cause& cause);
  void come_out_alone(std::uint32_t entry, const Cause& cause);
  void take_arrival(std::size_t i, catalog::OperatorContext& context);
  void fire_due(const catalog::TimeStep& step, bool end_of_input);

  void emit(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out);
  [[nodiscard]] data::KeysPtr keys_of_results(const data::Rows& rows, catalog::OperatorContext& context);

  std::shared_ptr<const JoinPlan> plan_;
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
  data::KeyTable keys_;
  JoinBuffer buffer_;
  UnmatchedRows unmatched_;                  // with `unmatched: at_expiry`
  std::int64_t time_ = EventTime::min().ns;  // stream time, likewise
  std::vector<KeptRows> rows_;               // by source
  LatestRows latest_;                        // while rows come in order; the buffer has none then
  bool is_in_order_;
  std::int64_t greatest_time_ = EventTime::min().ns;     // of the rows that came
  std::int64_t disordered_until_ = EventTime::min().ns;  // an arrival later than that finds only rows that came in order
  PairLog log_;                                          // while is_logged_; the buffer has no rows then
  bool is_logged_ = false;
  std::int64_t next_log_time_ = EventTime::min().ns;  // before it the lists stay
  std::array<LoggedSource, 2> logged_sources_;
  std::vector<std::uint32_t> partners_of_row_;  // scratch memory: their fields, the newest first
  bool is_monitored_ = false;
  state::ExpiredKeys expired_keys_;  // empty unless monitored
  catalog::BudgetAccount account_;   // has the size at the last row of a busy key
  BudgetWarning budget_warning_{account_, join_exceeds_budget};
  JoinInput input_;
  JoinResults results_;
  std::vector<std::uint32_t> idle_keys_;     // that had no live rows at some time since the last clearing
  // Of the current batch.
  const data::Rows* batch_ = nullptr;
  std::span<JoinArrival> arrivals_;
  std::vector<std::int64_t> foreign_;  // as foreign_times()
  std::size_t next_arrival_ = 0;
  // Of the results that wait to be passed on.
  std::vector<Cause> cause_of_result_;
  std::vector<std::int64_t> time_of_result_;
  std::vector<std::uint64_t> expired_positions_;  // of the unmatched row of each result that no arrival caused
  std::vector<std::uint32_t> partners_;      // entries, by source: what is being put together
  std::vector<std::uint32_t> result_rows_;   // fields of these
  std::vector<std::uint32_t> kept_entries_, kept_ids_;  // scratch memory
};

}  // namespace varpulis::ops
