#pragma once
#include <map>
#include <memory>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "whynot/answer.h"
#include "whynot/query_text.h"
#include "whynot/replay.h"
#include "whynot/run_choice.h"

namespace varpulis::whynot {

/// Whether what an operator does not pass on is stopped by it. Others keep rows for later, or make new ones of them.
[[nodiscard]] inline bool lets_through(const catalog::OperatorSpec& by) { return by.passes_event() && !by.holds_rows(); }

/// The Stop::depth of an operator.
[[nodiscard]] std::int64_t depth_of(const plan::Plan& plan, const plan::Stage& stage, std::size_t op);

/// Looks on while the rule as it is runs over the input, and keeps what concerns the question: runs that take an event that fits in the window,
/// events that were refused, rows that operators stopped, matches.
class Inspection final : public Spectator, public catalog::PatternObserver {
 public:
  static constexpr std::size_t runs_kept_max = 5'000;     // that have ended: the nearest ones; further ones are counted
  static constexpr std::size_t runs_open_max = 20'000;    // where nothing chooses them; further ones are told to be left out
  static constexpr std::size_t matches_max = 20'000;      // then it is enough; those that an operator stopped are counted from half of it on
  static constexpr std::size_t refusals_kept_max = 50;    // of one run, and of events that opened none: the nearest ones
  static constexpr std::size_t attended_max = 64;         // open runs of which it is asked what they did not take
  static constexpr std::uint64_t comparisons_max =
      2'000'000;  // of events with the other open runs, to find nearer misses

  /// All outlive it; `rule` is the stage asked about. `choice`: what decides about the runs of the plan; null: there are all.
  Inspection(const plan::Plan& plan, const plan::Stage& rule, const Setting& setting, std::int64_t slack,
             const QueryText& text, RunChoice* choice = nullptr);

  /// After the pass: writes down what was seen, all runs in the order in which they ended.
  void conclude(Answer& answer);

  /// Whether the question is about the row with this root; follow() makes it so.
  [[nodiscard]] bool fits(std::uint64_t root) const { return fitting_.contains(root); }
  void follow(std::uint64_t root) { fitting_.insert(root); }
  /// During rows_passed(): why the operator dropped the i-th row.
  [[nodiscard]] Stop stop_of_row(const plan::Stage& stage, std::size_t op, const data::Rows& rows, std::size_t i);

  bool before(const data::Epoch& epoch) override;
  [[nodiscard]] catalog::PatternObserver* pattern_observer() override { return this; }
  void ended(const engine::Statistics& statistics, std::uint64_t of_completion_max) override;
  void match(const catalog::MatchRecord& record) override;
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void use_tables(const catalog::TableAccess* tables) override { evaluation_.tables = tables; }
  void stage_left(std::string_view stream, const data::Rows& rows) override;

  [[nodiscard]] bool watches(std::string_view stream) const override { return stream == rule_.name; }
  void begin(const data::Rows& rows, catalog::EvaluationContext& evaluation) override;
  bool at(std::size_t i) override;
  void at_time(EventTime deadline) override;
  void at_end() override;
  [[nodiscard]] bool follows_some() const override { return compares_all() ? !followed_.empty() : !attended_.empty(); }
  [[nodiscard]] bool follows(RunId run) const override {
    return (compares_all() ? followed_ : attended_).contains(run);
  }
  void opened(RunId run) override;
  void took(RunId run, std::uint32_t step) override;
  void matched(RunId run) override;
  void ended(RunId run, End why) override;
  void refused(RunId run, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) override;
  void not_opened(std::uint32_t alternative, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) override;

 private:
  void check_filters(std::string_view type, const data::Rows& rows, const data::Bitmap& concerned);
  void stopped(Stop stop, const data::Rows& rows, const data::Bitmap& dropped, const catalog::Conjuncts& conjuncts);
  [[nodiscard]] std::vector<Reason> reasons(const catalog::Conjuncts& conjuncts, const data::Rows& rows, std::size_t i);
  [[nodiscard]] EventPtr event_of(const data::Rows& rows, std::size_t i, bool fits) const;
  const EventPtr& current();
  [[nodiscard]] Stop stop_of_match(const catalog::BoundOperator& by, const data::Rows& rows, std::size_t i);
  void attend(RunId run);
  [[nodiscard]] bool compares_all() const { return comparisons_ <= comparisons_max; }
  [[nodiscard]] bool is_satisfied(const Run* run, std::uint32_t step) const;
  [[nodiscard]] std::tuple<bool, bool, Gap> rank(const Run* run, const Refusal& refusal) const;
  void add_refusal(Run* run, std::uint32_t step, const std::vector<catalog::Obstacle>& obstacles, std::size_t kept_max);
  void close(Run run, End why);
  void forget_runs();
  void describe(Run& run) const;

  const plan::Plan& plan_;
  const plan::Stage& rule_;
  const Setting& setting_;
  std::int64_t slack_;
  const QueryText& text_;
  RunChoice* choice_;
  catalog::PatternPtr pattern_;                 // null: the rule has none
  std::size_t match_op_ = 0;                    // where it is matched
  std::set<std::string, std::less<>> streams_;  // the rule's and those before it
  catalog::EvaluationContext evaluation_;       // of the epoch at hand
  std::unordered_set<std::uint64_t> fitting_;   // positions in the window
  Answer seen_;
  std::map<std::pair<std::string, std::string>, std::size_t> stop_of_;  // by stream and operator
  std::unordered_map<std::uint64_t, std::size_t> match_of_root_;
  std::uint64_t matches_counted_ = 0;  // and not kept
  std::uint64_t subsets_looked_at_ = 0;  // of a run that has more; 0: all that come out
  // Matches are told of when their epoch is over: what became of the rule's rows in the epoch, by root.
  struct StoppedMatch {
    const catalog::BoundOperator* by = nullptr;
    std::shared_ptr<const data::Rows> rows;
    std::size_t row = 0;
    std::optional<Stop> known = {};  // if it depends on a table, which may change meanwhile
  };
  std::unordered_map<std::uint64_t, StoppedMatch> stopped_in_epoch_;
  std::unordered_set<std::uint64_t> came_out_in_epoch_;

  // Of the pattern's rows.
  const data::Rows* rows_ = nullptr;
  data::Bitmap fits_;
  std::size_t at_ = 0;
  bool has_event_ = false;
  EventPtr event_;                              // made when something is said about it
  std::optional<EventTime> deadline_;
  std::map<RunId, Run> open_;                   // of which events are kept
  std::set<RunId> followed_;                    // those of them that have taken an event which fits
  std::set<RunId> attended_;                    // those of them that have come furthest
  decltype(std::declval<Run>().nearness()) least_attended_;  // none of these is further from a match
  std::vector<Run> finished_;
  std::vector<Refusal> not_opened_;
  std::uint64_t left_out_ = 0;
  std::uint64_t comparisons_ = 0;
};

}  // namespace varpulis::whynot
