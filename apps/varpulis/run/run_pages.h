#pragma once
// The pages of `--report` and `--html`, which look on while a program runs.
#include <optional>

#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/run/alert_report.h"
#include "apps/varpulis/run/run_report.h"
#include "live/instance.h"

namespace varpulis::app {

class RunPages {
 public:
  struct About {
    std::string_view command;
    const ProgramText& program;
    std::string findings;             // about the program
    std::vector<std::string> inputs;  // as the user named them
    bool tells_clock = false;         // as in RunReport
  };
  /// Opens those that are asked for, and puts them into `options` in front of the observers that are there. `plan` and
  /// `next` outlive the pages, and these the instance.
  RunPages(const Invocation& invocation, const About& about, const plan::Plan& plan, engine::OutputSink& next,
           live::Instance::Options& options, const Session& session);
  RunPages(const RunPages&) = delete;
  RunPages& operator=(const RunPages&) = delete;

  /// What the engine has to write to.
  [[nodiscard]] engine::OutputSink& sink() { return *first_; }
  /// Null: it was not asked for.
  [[nodiscard]] RunReport* report() { return report_ ? &*report_ : nullptr; }
  [[nodiscard]] AlertReport* alerts() { return alerts_ ? &*alerts_ : nullptr; }

 private:
  std::optional<RunReport> report_;
  std::optional<AlertReport> alerts_;
  engine::OutputSink* first_;
};

}  // namespace varpulis::app
