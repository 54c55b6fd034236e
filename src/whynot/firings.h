#pragma once
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "whynot/answer.h"
#include "whynot/entrance.h"
#include "whynot/replay.h"

namespace varpulis::whynot {

/// A match that came out of the rule.
struct Firing {
  std::string id;
  EventTime time;
  struct Taken {
    std::uint64_t position = 0;
    EventTime time;
    std::uint32_t step = 0;
  };
  std::vector<Taken> events;

  [[nodiscard]] std::vector<std::uint64_t> positions() const;
};

/// A rule that is not quite the one asked about.
struct ChangedRule {
  std::string_view name;
  std::vector<Edit> edits;     // of the program
  bool drops_absence = false;  // Arrangement::drops_absence
  std::set<std::uint64_t> removed = {};  // positions of input events
  // Matches that are not asked for: by SurveyedMatch::events, and by the positions of all events.
  const std::set<std::vector<std::int64_t>>& known_events;
  const std::set<std::vector<std::uint64_t>>& known;
};

/// Collects the matches of the rule that hold an event which fits in the window, came out, and are not known; of a stream without pattern the
/// fitting events that did, one each.
class Firings final : public Spectator, public Entrance {
 public:
  /// Of many those whose events are looked at: the ones that take the least time.
  static constexpr std::size_t examples_max = 64;
  /// Of a pattern's, where others may come later than their match, with those that have not come out: then it is enough.
  static constexpr std::size_t firings_max = 10'000;

  /// All outlive it; `stage` is the rule's. `first_rows`: those that may begin runs, where the plan asks.
  Firings(const ChangedRule& rule, const plan::Stage& stage, const Setting& setting, std::int64_t slack, std::unordered_set<std::int64_t> first_rows = {});

  [[nodiscard]] const std::vector<Firing>& all() const { return came_out_; }
  /// The rest of the input was not looked at.
  [[nodiscard]] bool has_too_many() const { return has_too_many_; }

  bool before(const data::Epoch& epoch) override;
  void match(const catalog::MatchRecord& record) override;
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void stage_left(std::string_view stream, const data::Rows& rows) override;
  [[nodiscard]] bool may_begin(const data::Rows& /*rows*/, std::size_t /*i*/, std::int64_t row) override { return first_rows_.contains(row); }

 private:
  const ChangedRule& rule_;
  bool is_pattern_ = false;
  bool may_come_later_ = false;  // an operator behind the pattern holds matches back
  const Setting& setting_;
  std::int64_t slack_;
  std::unordered_set<std::int64_t> first_rows_;
  FittingEvents fitting_;
  std::unordered_map<std::uint64_t, Firing> by_root_;     // matches that have not come out yet
  std::unordered_set<std::uint64_t> came_out_in_epoch_;   // roots: matches are told of when their epoch is over
  std::vector<Firing> came_out_;
  bool has_too_many_ = false;
};

struct FoundFirings {
  std::vector<Firing> some;   // of many matches those that take the least time
  bool has_too_many = false;  // matches behind the first Firings::firings_max were not looked at
};
/// What comes out of the rule and is not known.
[[nodiscard]] Result<FoundFirings> find_firings(const Case& of, const engine::Compilation& program, const ChangedRule& rule, const Setting& setting,
                                                       std::int64_t slack);

}  // namespace varpulis::whynot
