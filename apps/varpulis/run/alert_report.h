#pragma once
// `--html FILE`: looks on while a program runs and writes the page about what it found.
#include <string>

#include "report/alert_page.h"
#include "report/recorder.h"
#include "whynot/question.h"

namespace varpulis::app {

class AlertReport {
 public:
  /// All outlive it. `observer`: another observer of the engine, or null.
  AlertReport(std::string path, const plan::Plan& plan, engine::OutputSink& next, runtime::StageObserver* observer)
      : path_(std::move(path)), collector_(plan), recorder_(collector_, next), log_(plan, recorder_, observer), observer_(observer) {}

  /// What the engine has to write to, and its observer; null: none is needed.
  [[nodiscard]] engine::OutputSink& sink() { return log_; }
  [[nodiscard]] runtime::StageObserver* observer() { return log_.has_to_look_on() ? &log_ : observer_; }
  /// Before each epoch is fed.
  void look_at(const data::Epoch& epoch) { collector_.add_events(epoch); }
  /// Another version of the program takes over.
  void use(const plan::Plan& plan) { log_.use(plan); }

  /// After the run: looks for near misses by running the program over its input again, where `again` is given, and writes the page.
  [[nodiscard]] Result<void> write(report::AlertPageFacts facts, const plan::Plan& plan, const whynot::Case* again) const;
  [[nodiscard]] const report::AlertLog& log() const { return log_; }

 private:
  std::string path_;
  report::Collector collector_;
  report::Recorder recorder_;
  report::AlertLog log_;
  runtime::StageObserver* observer_;
};

/// Whether the input can be read again: files only, and no `.enrich` that would ask others once more.
[[nodiscard]] bool can_run_again(const std::vector<std::string>& paths, const plan::Plan& plan);

}  // namespace varpulis::app
