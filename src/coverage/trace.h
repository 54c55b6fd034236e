#pragma once
#include <map>
#include <set>
#include <string>

#include "catalog/pattern_observer.h"
#include "plan/plan.h"
#include "runtime/stage_observer.h"

namespace varpulis::coverage {

/// Looks on while a program runs, and notes where rows and runs came.
class Trace final : public runtime::StageObserver, public catalog::PatternObserver {
 public:
  struct Stream {
    std::set<std::string, std::less<>> types;  // of the rows that came in
    std::set<std::size_t> operators;           // out of which rows came
    std::set<std::uint32_t> steps;             // that took events
    bool has_expired = false;                  // a run did
  };

  /// Before the run.
  void follow(std::shared_ptr<const plan::Plan> plan);
  [[nodiscard]] const Stream& of(std::string_view stream) const;
  /// Differs between two versions of a program where an operator gives another number of rows, or a pattern other
  /// matches. Ids of matches, which depend on the text, are no part of it.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }

  void stage_entered(std::string_view stream, const data::Rows& rows) override;
  void operator_ran(std::string_view, std::string_view, std::size_t, std::size_t) override {}
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;

  [[nodiscard]] bool watches(std::string_view) const override { return true; }
  void begin(const data::Rows&, catalog::EvaluationContext&) override {}
  bool at(std::size_t) override { return false; }
  void at_time(EventTime) override {}
  void at_end() override {}
  [[nodiscard]] bool follows_some() const override { return false; }
  [[nodiscard]] bool follows(RunId) const override { return false; }
  void opened(RunId) override {}
  void took(RunId, std::uint32_t step) override { running_.steps.insert(step); }
  void matched(RunId) override {}
  void ended(RunId, End why) override { running_.has_expired = running_.has_expired || why == End::expired; }
  void refused(RunId, std::uint32_t, std::vector<catalog::Obstacle>) override {}
  void not_opened(std::uint32_t, std::uint32_t, std::vector<catalog::Obstacle>) override {}

 private:
  struct Followed {
    const plan::Stage* stage = nullptr;  // of plan_
    Stream seen = {};
  };
  std::shared_ptr<const plan::Plan> plan_;
  std::map<std::string, Followed, std::less<>> streams_;
  Stream running_;  // what is told of runs names no stream: rows_passed() does so right afterwards
  std::uint64_t digest_ = 0;
};

}  // namespace varpulis::coverage
