#pragma once
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "whynot/answer.h"
#include "whynot/entrance.h"
#include "whynot/replay.h"

namespace varpulis::whynot {

/// A match, as far as that is known without its events.
struct SurveyedMatch {
  std::int64_t first_row = 0;  // number of the row that began it
  EventTime first, time;       // of that row, and of the match
  bool came_out = false;       // of the rule
  std::optional<std::size_t> stopped_by = {};  // operator that has not passed it on; it may have kept it
  std::vector<std::int64_t> events;            // of each step the position of the first one and of the last one, and how many; 0 where there are none
};
/// The same of a match that is told of with all events.
[[nodiscard]] std::vector<std::int64_t> events_of(const catalog::MatchRecord& match);

/// Finds all matches of the rule that hold an event which fits in the window. What it costs does not depend on how many events they have.
class Survey final : public Spectator, public Entrance {
 public:
  /// All outlive it.
  Survey(std::string_view rule, const Setting& setting, std::int64_t slack) : rule_(rule), setting_(setting), slack_(slack), fitting_(setting, rule) {}

  [[nodiscard]] const std::vector<SurveyedMatch>& matches() const { return matches_; }
  /// Numbers of the rows that began any match of the rule.
  [[nodiscard]] const std::unordered_set<std::int64_t>& first_rows_of_all() const { return first_rows_; }

  /// Also looks for the stopped match that was the nearest miss. `stage` is the rule, and outlives the pass.
  void find_nearest_in(const plan::Stage& stage) { stage_ = &stage; }
  /// The number of the row that began that match.
  [[nodiscard]] std::optional<std::int64_t> nearest_first_row() const { return nearest_first_row_; }

  bool before(const data::Epoch& epoch) override;
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void use_tables(const catalog::TableAccess* tables) override { tables_ = tables; }
  void stage_left(std::string_view stream, const data::Rows& rows) override;
  [[nodiscard]] bool fits(const data::Rows& rows, std::size_t i) const override { return fitting_.contains(rows.root(i)); }

 private:
  void add(const data::Rows& out);
  void note_nearest(std::size_t op, const data::Rows& in, const data::Bitmap& stopped);

  std::string_view rule_;
  const Setting& setting_;
  std::int64_t slack_;
  FittingEvents fitting_;
  const plan::Stage* stage_ = nullptr;
  const catalog::TableAccess* tables_ = nullptr;
  std::optional<std::int64_t> nearest_first_row_;
  std::pair<std::int64_t, Gap> nearest_rank_;  // the negated index of the operator, and the gap there
  std::vector<SurveyedMatch> matches_;
  std::unordered_set<std::int64_t> first_rows_;
  std::unordered_map<std::uint64_t, std::size_t> by_root_;  // of matches that have not come out yet
};

/// The rows that began some of the matches, at most `matches_max`: those that came out before others, then those that took the least time.
[[nodiscard]] std::unordered_set<std::int64_t> first_rows(std::vector<SurveyedMatch> matches, std::size_t matches_max);

}  // namespace varpulis::whynot
