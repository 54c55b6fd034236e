#pragma once
// One `varpulis run`, from the program that was compiled to its summary.
#include <memory>
#include <optional>
#include <string>

#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/program_watch.h"
#include "apps/varpulis/run/console_outlets.h"
#include "apps/varpulis/run/live_screen.h"
#include "apps/varpulis/run/metrics_server.h"
#include "apps/varpulis/run/run_inputs.h"
#include "apps/varpulis/run/run_meter.h"
#include "apps/varpulis/run/run_options.h"
#include "apps/varpulis/run/run_state.h"
#include "apps/varpulis/run/stop_notes.h"
#include "library/run_clock.h"
#include "replay/recording.h"

namespace varpulis::app {

/// The program of --file or --expr.
[[nodiscard]] Result<ProgramText> program_of(const Invocation& invocation, Session& session);

class ProgramRun {
 public:
  /// `findings`: what was found out about the program, for its report. `screen`: null without a terminal. All outlive the run.
  ProgramRun(const Invocation& invocation, ProgramText program, std::shared_ptr<const plan::Plan> plan,
             std::string findings, Session& session, LiveScreen* screen);
  /// Runs until the input ends or a signal stops it, and gives the exit code.
  [[nodiscard]] int go();

 private:
  [[nodiscard]] Result<void> open();
  [[nodiscard]] Result<void> open_input_into(live::Instance::Options& options);
  [[nodiscard]] ResultSink::Options shown() const;
  [[nodiscard]] live::Instance::Options instance_options(const plan::Plan& plan, ResultSink& sink) const;
  [[nodiscard]] Result<std::unique_ptr<live::Instance>> open_instance(std::shared_ptr<const plan::Plan> plan,
                                                                      engine::OutputSink& results,
                                                                      ConsoleOutlets& console,
                                                                      live::Instance::Options options);
  /// Gives what the engine writes to: the pages, the meter and the screen, as far as they look on, and then `sink_`.
  [[nodiscard]] engine::OutputSink& add_observers(live::Instance::Options& options);
  /// A crash from here on is one of the version that runs now.
  void watch_crashes();
  [[nodiscard]] Result<LoopResult> loop();
  [[nodiscard]] Result<void> between_steps();
  [[nodiscard]] int finish(const Result<LoopResult>& result, double seconds);
  void tell(std::string_view text);
  [[nodiscard]] LiveStatistics live_statistics();
  [[nodiscard]] telemetry::ProgramNumbers numbers();

  // program_reload.cpp
  [[nodiscard]] Result<void> begin_version();
  [[nodiscard]] Result<bool> take_journal(const std::shared_ptr<const plan::Plan>& plan);
  /// If there are any. Errors: neither version can go on.
  [[nodiscard]] Result<void> take_over_changes();
  [[nodiscard]] Result<void> take_over(const ProgramText& next);

  const Invocation& invocation_;
  Session& session_;
  LiveScreen* screen_;
  ProgramText program_;
  std::string running_text_ = program_.text;  // differs after a reload
  std::shared_ptr<const plan::Plan> plan_;    // the first one
  std::string findings_;
  bool has_sources_;                                             // the events come from connectors
  std::atomic<bool>*hung_up_ = nullptr, *questioned_ = nullptr;  // signals; null: they mean what they always do

  // What the run opens: each part before those that use it.
  std::unique_ptr<MetricsServer> metrics_;
  std::optional<codec::DeadLetterFile> dead_letters_;
  RunClock clock_;
  std::unique_ptr<live::StateFolder> state_;  // null: nothing is kept
  std::unique_ptr<replay::Recording> recording_;
  std::optional<ResultSink> sink_;
  std::optional<RunPages> pages_;
  std::optional<RunMeter> meter_;
  std::optional<LastResult> last_result_;
  std::optional<ConsoleOutlets> console_;
  std::unique_ptr<live::Instance> instance_;
  std::optional<CrashWatch> crashes_;
  std::optional<LiveStatus> status_;
  std::optional<ProgramWatch> watch_;
  InputFindings findings_told_;
};

}  // namespace varpulis::app
