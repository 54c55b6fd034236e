#pragma once
#include <map>
#include <set>
#include <unordered_set>

#include "catalog/pattern_observer.h"
#include "compare/comparison.h"

namespace varpulis::compare {

/// Follows the runs of one pattern that begin as some matches of another version do.
class Attempts final : public catalog::PatternObserver {
 public:
  Attempts(std::string stream, catalog::PatternPtr pattern)
      : stream_(std::move(stream)), pattern_(std::move(pattern)) {}

  /// Before the run.
  void look_for(const catalog::MatchRecord& match);
  /// Why its first event began no run, or that run did not take one of its other events.
  [[nodiscard]] std::optional<Hindrance> refusal_of(const catalog::MatchRecord& match) const;
  /// Why else it did not come: it takes too long, or what became of that run.
  [[nodiscard]] std::optional<Hindrance> end_of(const catalog::MatchRecord& match) const;

  [[nodiscard]] bool watches(std::string_view stream) const override { return stream == stream_; }
  void begin(const data::Rows& rows, catalog::EvaluationContext& /*evaluation*/) override { rows_ = &rows; }
  bool at(std::size_t i) override;
  void at_time(EventTime deadline) override;
  void at_end() override;
  [[nodiscard]] bool follows_some() const override { return position_ && later_.contains(*position_); }
  [[nodiscard]] bool follows(RunId run) const override;
  void opened(RunId run) override;
  void took(RunId run, std::uint32_t step) override;
  void matched(RunId run) override;
  void ended(RunId run, End why) override;
  void refused(RunId run, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) override;
  void not_opened(std::uint32_t alternative, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) override;

 private:
  using Pair = std::pair<std::uint64_t, std::uint64_t>;  // positions: of the first event of a match, and of any

  [[nodiscard]] whynot::EventPtr current() const;
  void refuse(Pair events, std::string_view how, std::uint32_t step, const std::vector<catalog::Obstacle>& obstacles);

  const std::string stream_;
  const catalog::PatternPtr pattern_;
  std::set<Pair> sought_;
  std::unordered_set<std::uint64_t> later_;  // events that are not the first of a match that is sought

  const data::Rows* rows_ = nullptr;
  std::size_t row_ = 0;
  std::optional<std::uint64_t> position_;  // of the event at hand
  bool may_be_first_ = false;              // it is the first event of a match that is sought
  std::optional<EventTime> deadline_;
  std::map<RunId, whynot::Run> open_;  // each with its first event alone

  std::map<Pair, Hindrance> refusals_;
  std::set<std::uint64_t> begun_, taken_;      // of those first events: that began a run, and that any run took
  std::map<std::uint64_t, std::string> ends_;  // by first event
};

}  // namespace varpulis::compare
