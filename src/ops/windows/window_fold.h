#pragma once
// Turns what happens to the windows of an epoch into events: runs every aggregate call over the window script and evaluates the items of
// `.aggregate` over their results. The code that decides about windows (ops/window_policy.h, windows under
// `.watermark`) makes the script.
#include <functional>
#include <unordered_map>

#include "catalog/windowed_aggregate.h"
#include "ops/windows/aggregate_plan.h"

namespace varpulis::ops {

/// How the results of the emitting steps are stamped, in the order of these steps.
struct WindowStamps {
  data::Buffer<std::uint32_t> position;  // in the epoch
  data::Buffer<std::int64_t> time;       // of the last event of the window in (timestamp, arrival) order
  data::Buffer<std::uint32_t> list;      // from OperatorContext::next_list
  data::Buffer<std::int64_t> deadline;   // INT64_MAX where an arriving row made it come out; may be empty: all are
  data::Buffer<std::uint8_t> flags;      // of Keys; may be empty: none is set
  data::ColumnPtr key;                   // partitioned plans: the value of the partition key
  WindowSpan span;                       // of plans that tell it
  std::vector<std::uint32_t> empty =
      {};  // the results of windows without rows, ascending; `key` is then set in partitioned plans
};

class WindowFold {
 public:
  /// What a restart restores the aggregates from.
  enum class State : std::uint8_t { saved, from_rows };
  /// `sliding`: rows leave windows other than by clearing them, or windows go on after a result.
  WindowFold(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots, bool sliding, State state = State::saved);

  /// The different argument expressions of all calls; a window operator keeps values of these instead of rows.
  [[nodiscard]] std::size_t arguments() const { return arguments_.size(); }
  /// Their values for some rows: one dense column for each.
  [[nodiscard]] std::vector<data::ColumnPtr> evaluate_arguments(const data::Rows& rows, catalog::OperatorContext& context) const;
  /// True: some call wants to see the values of this argument that leave windows.
  [[nodiscard]] bool wants_evicted(std::size_t argument) const { return arguments_[argument].evicted; }

  /// Runs the script. `added[a]` holds argument a of the rows that join, in the order of the adding steps, `evicted[a]` of those that
  /// leave, in the order in which they do; null, or no columns at all, where not wanted. Passes on one event for each emitting step, in the order of
  /// `stamps`: that of the steps, or, where `results` is given, results[i] is the number of the emitting step that the i-th event is of.
  void run(const catalog::WindowScript& script, std::span<const data::ColumnPtr> added, std::span<const data::ColumnPtr> evicted,
           WindowStamps stamps, catalog::OperatorContext& context, catalog::Emitter& out, std::span<const std::uint32_t> results = {});

  /// The first half of run(): the results of each call, by emitting step.
  [[nodiscard]] std::vector<data::ColumnPtr> compute(const catalog::WindowScript& script,
                                                     std::span<const data::ColumnPtr> added,
                                                     std::span<const data::ColumnPtr> evicted);
  /// After compute(): reports numbers and durations that met in a window. `events` has a row for each result.
  void report_other_kinds(const data::Rows& events, std::span<const std::uint32_t> order,
                          catalog::OperatorContext& context);

  [[nodiscard]] const AggregatePlan& plan() const { return *plan_; }
  [[nodiscard]] std::uint64_t bytes() const;
  /// Call by call, each under its text.
  /// `notes`: further state of the owner, stored like a call so that earlier releases skip it.
  void save(state::SnapshotWriter& to, const std::function<void(state::SnapshotWriter&)>& notes = nullptr) const;
  struct Saved {
    std::optional<std::string_view> notes;  // points into the snapshot
    std::vector<std::string> arguments;     // the texts of the first arguments, as far as the calls show them
    bool lacks_calls = false;
  };
  /// Calls that were not saved have seen nothing of the windows that are open: catch_up() is for them.
  [[nodiscard]] Result<void> load(state::SnapshotReader& from, Saved* saved = nullptr);
  /// The text of an argument, which names it in saved states.
  [[nodiscard]] const std::string& argument_text(std::size_t argument) const { return arguments_[argument].text; }
  /// Tells the calls that load() did not find of the rows that are in windows: `rows` adds them, and `values[a]` holds argument a of each, null where
  /// it was not kept. Without steps such a call begins with the next row. Calls that have missed some of the values
  /// begin anew likewise. True: some call lacks values.
  [[nodiscard]] bool catch_up(const catalog::WindowScript& rows, std::span<const data::ColumnPtr> values);
  /// After load(), of values of an argument that are in windows: WindowedAggregate::has_missed() of some call.
  [[nodiscard]] bool has_missed(std::size_t argument, const data::Column& held) const;

 private:
  struct Argument {
    catalog::ExpressionPtr expression;
    std::string text;
    bool evicted = false;
    bool wants_numbers = false;  // an aggregate of numbers is over it
    bool skips_times = false;
  };
  struct Call {
    std::unique_ptr<catalog::WindowedAggregate> aggregate;
    std::vector<std::size_t> arguments;  // index in arguments_, or none for constants
    std::string text;
    bool is_new = false;                 // load() did not find it
  };
  /// A result of a call that lacks values because of a bound.
  struct LeftOut {
    std::size_t call = 0, result = 0;
    std::uint64_t values = 0;
  };
  static constexpr std::size_t none = static_cast<std::size_t>(-1);
  using ArgumentPlaces = std::unordered_map<std::string, std::size_t>;  // in arguments_, by text
  std::size_t argument_index(const catalog::ExpressionPtr& expression, ArgumentPlaces& places);
  [[nodiscard]] bool add_saved_arguments(std::string_view text, const Call* call, std::vector<std::string>& to) const;

  std::shared_ptr<const AggregatePlan> plan_;
  RootNumbers roots_;
  State state_;
  AggregateEvents events_;
  std::vector<Argument> arguments_;
  std::vector<Call> calls_;
  std::vector<data::ColumnBuilder> results_;  // by call; kept for their memory
  std::vector<data::ColumnPtr> joining_, leaving_;  // likewise
};

}  // namespace varpulis::ops
