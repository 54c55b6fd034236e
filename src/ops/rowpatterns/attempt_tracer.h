#pragma once
#include "catalog/row_pattern_observer.h"
#include "ops/rowpatterns/match_reader.h"
#include "rowpattern/progress.h"

namespace varpulis::ops::rowpatterns {

/// Reports to Plan::observer. The operator's search skips whatever it can prove to fail, so a failed start row is
/// searched again on a copy of its rows, without these shortcuts. That never changes a result.
class AttemptTracer final : private rowpattern::Conditions, private catalog::RowAttemptDetails {
 public:
  AttemptTracer(const Plan& plan, const RowStore& store, const Occasion& occasion);

  void begin_batch() { reader_.begin_batch(); }
  /// `next`: the start row of the next search.
  void matched(const Partition& partition, std::uint32_t next, std::span<const std::uint64_t> outputs);
  /// `without_row`: the ending if the partition has no further row.
  void failed(const Partition& partition, rowpattern::Horizon horizon, catalog::RowAttempt::End without_row,
              std::span<const std::uint64_t> outputs);

 private:
  using State = rowpattern::Progress::State;
  struct Step {
    std::uint8_t variable = 0;
    const State* state = nullptr;  // after it
  };

  [[nodiscard]] Answer test(std::uint32_t row) override;
  [[nodiscard]] data::Rows event(std::size_t row) const override;
  [[nodiscard]] std::vector<Rejection> rejections() override;

  void begin_attempt(const Partition& partition, std::span<const std::uint64_t> outputs);
  void add_row(std::size_t offset, std::uint32_t variable);
  void copy_rows(std::uint32_t count);
  [[nodiscard]] rowpattern::Search::Outcome search_again(rowpattern::Horizon horizon);
  void save_best();
  [[nodiscard]] const State& state_after(std::span<const Step> path) const;
  [[nodiscard]] std::vector<Failure> failures(std::size_t offset, std::uint32_t variable);
  void add_formula_failures(std::uint32_t formula, std::uint32_t length, std::vector<Failure>& to);

  const Plan& plan_;
  const RowStore& store_;
  const Occasion& occasion_;
  const rowpattern::Search search_;
  rowpattern::Progress progress_;
  MatchReader reader_;
  std::int64_t credit_;  // of tests; each start row adds some, which keeps the total linear

  const Partition* original_ = nullptr;
  Partition copy_;  // begins at the original's `first`
  catalog::RowAttempt attempt_;
  std::vector<Step> path_, best_;
  bool is_path_best_ = false;  // and not yet copied to `best_`
  std::pair<std::int64_t, std::size_t> best_rank_;
};

}  // namespace varpulis::ops::rowpatterns
