#pragma once
#include <map>
#include <unordered_set>

#include "compare/explanations.h"

namespace varpulis::compare {

/// Looks on, and keeps which operators stop the rows that some alerts of another version are made of.
class Stops final : public whynot::Spectator {
 public:
  /// Both outlive it. `patterns` may be null.
  Stops(const plan::Plan& plan, catalog::PatternObserver* patterns);

  /// Before the run.
  void look_for(const Alert& alert);
  /// After each step, when the run knows where its rows come from.
  void trace(const Origins& origins);
  /// What stopped the row that stands for the alert: its event, its match, the result of its window.
  [[nodiscard]] std::optional<Hindrance> of_row(const Alert& alert) const;
  /// What kept an event of its match from the pattern.
  [[nodiscard]] std::optional<Hindrance> of_events(const catalog::MatchRecord& match) const;

  [[nodiscard]] catalog::PatternObserver* pattern_observer() override { return patterns_; }
  bool before(const data::Epoch& epoch) override;
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void use_tables(const catalog::TableAccess* tables) override { evaluation_.tables = tables; }
  void stage_left(std::string_view stream, const data::Rows& rows) override { check_filters(stream, rows); }

 private:
  struct Stop {
    const plan::Stage* stage = nullptr;
    Hindrance hindrance;
  };
  [[nodiscard]] bool is_sought(const data::Rows& rows, std::size_t i) const;
  void check_filters(std::string_view type, const data::Rows& rows);
  void add(const plan::Stage& stage, std::string_view by, const catalog::Conjuncts& conjuncts, const data::Rows& rows,
           std::size_t i);
  [[nodiscard]] const std::set<std::string, std::less<>>& behind(const std::string& type) const;

  const plan::Plan& plan_;
  catalog::PatternObserver* patterns_;
  std::map<std::string_view, const plan::Stage*> stages_;
  std::multimap<std::string_view, std::pair<const plan::Stage*, const plan::Input*>> filters_;  // by the type they read
  catalog::EvaluationContext evaluation_;
  std::unordered_set<std::uint64_t> positions_;              // of the events that are sought
  std::unordered_set<std::int64_t> times_;                   // of the other rows, whose origins are known only later
  std::multimap<std::uint64_t, Stop> of_events_, untraced_;  // by root
  std::multimap<std::string, Stop> of_others_;               // by place_of()
  mutable std::map<std::string, std::set<std::string, std::less<>>> behind_;  // stages_behind(), by type
};

}  // namespace varpulis::compare
