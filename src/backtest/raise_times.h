#pragma once
// When an alert is raised, in event time. The order key of its row says so for any operator: a row that a deadline
// made is raised at that deadline, any other row with the event that caused it.
#include <map>
#include <string_view>
#include <tuple>
#include <vector>

#include "plan/plan.h"
#include "runtime/stage_observer.h"

namespace varpulis::backtest {

/// Replaces the time of an alert that only the end of the input forced out. Later than any real time.
inline constexpr EventTime raised_at_end{EventTime::max().ns - 1};

class RaiseTimes final : public runtime::StageObserver {
 public:
  /// `plan` outlives this.
  explicit RaiseTimes(const plan::Plan& plan);

  /// The epoch that runs next; it must stay alive until the next call.
  void begin(const data::Epoch& epoch);
  void end_input();
  /// The run continues from its state before end_input().
  void rewind();

  /// Of the i-th row. Where deadlines are stepped one by one, this object must observe the run.
  [[nodiscard]] EventTime of_row(std::uint32_t stage, const data::Rows& rows, std::size_t i) const;
  /// Of the row with this root that an observed `.alert` reported; `otherwise` if there is none.
  [[nodiscard]] EventTime of_line(std::uint32_t stage, std::uint64_t root, EventTime otherwise) const;
  void forget_lines() { lines_.clear(); }

  void stage_entered(std::string_view /*stream*/, const data::Rows& /*rows*/) override {}
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void operator_ran(std::string_view stream, std::string_view op, std::size_t rows_in, std::size_t rows_out) override;
  void stage_left(std::string_view stream, const data::Rows& rows) override;

 private:
  struct StageState {
    std::uint64_t delay = 0;  // ns by which a watermark postpones its deadlines
    bool is_stepped = false;
    EventTime reached = EventTime::min();  // if stepped: the latest time at which a row passed through it
  };
  [[nodiscard]] EventTime by_order_key(std::uint32_t stage, const data::Rows& rows, std::size_t i) const;
  void follow(std::uint32_t stage, const data::Rows& rows);

  const plan::Plan& plan_;
  std::map<std::string_view, std::uint32_t> ranks_;  // the names are owned by the plan
  std::vector<StageState> stages_;
  const data::Epoch* epoch_ = nullptr;  // null: the input has ended
  EventTime last_clock_;
  data::Rows last_input_;  // of the operator that ran last
  /// Deadlines of this epoch that had to wait for rows held upstream, by stage, position and deadline.
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::int64_t>, EventTime> held_back_;
  std::map<std::pair<std::uint32_t, std::uint64_t>, EventTime> lines_;  // by stage and root
};

/// Whether an operator of the plan has deadlines.
[[nodiscard]] bool has_deadlines(const plan::Plan& plan);

}  // namespace varpulis::backtest
