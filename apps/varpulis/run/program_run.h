#pragma once
// One `varpulis run`, from the program that was compiled to its summary.
#include <memory>
#include <optional>
#include <string>

#include "apps/varpulis/cli/run_clock.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/program_watch.h"
#include "apps/varpulis/input/reading_ahead.h"
#include "apps/varpulis/replay/recording.h"
#include "apps/varpulis/run/live_screen.h"
#include "apps/varpulis/run/metrics_server.h"
#include "apps/varpulis/run/run_inputs.h"
#include "apps/varpulis/run/run_meter.h"
#include "apps/varpulis/run/run_options.h"
#include "apps/varpulis/run/run_outlets.h"
#include "apps/varpulis/run/run_state.h"

namespace varpulis::app {

/// The program of --file or --expr.
[[nodiscard]] Result<ProgramText> program_of(const Invocation& invocation);

class ProgramRun {
 public:
  /// `findings`: what was found out about the program, for its report. `screen`: null where nobody watches. All outlive the run.
  ProgramRun(const Invocation& invocation, ProgramText program, std::shared_ptr<const plan::Plan> plan,
             std::string findings, Session& session, LiveScreen* screen);
  /// Runs until the input ends or somebody stops it, and gives the exit code.
  [[nodiscard]] int go();

 private:
  [[nodiscard]] Result<void> open();
  [[nodiscard]] Result<void> open_inputs();
  [[nodiscard]] Result<void> open_outputs();
  [[nodiscard]] ResultSink::Options shown(live::SinkPorts& connectors) const;
  void deploy();
  /// What the engine gives its results to, with all who look at them on the way.
  [[nodiscard]] engine::OutputSink& first_sink();
  [[nodiscard]] Result<LoopResult> loop();
  void between_steps();
  [[nodiscard]] int finish(const Result<LoopResult>& result, double seconds);
  void tell(std::string_view text);
  [[nodiscard]] LiveStatistics live_statistics();
  [[nodiscard]] telemetry::ProgramNumbers numbers();

  // program_versions.cpp
  struct EarlierVersion {
    ProgramText program;
    std::shared_ptr<const plan::Plan> plan;
  };
  /// What the journal has for no checkpoint yet came to the program as it was then: that takes it, if it was another one. After this the changed one
  /// may begin.
  [[nodiscard]] Result<void> finish_earlier_version();
  /// Errors: it cannot take anything any more.
  [[nodiscard]] Result<EarlierVersion> earlier_version(const ProgramFiles& files);
  /// False: it was stopped before the end.
  [[nodiscard]] Result<bool> take_journal(const EarlierVersion& earlier);
  /// Between two steps: waits until there is one of all that was taken.
  [[nodiscard]] Result<void> save_checkpoint();
  /// After that and after a reload, before anything is taken: a crash from here on is one of this version.
  [[nodiscard]] Result<void> begin_version(const ProgramFiles& version);

  // program_reload.cpp
  /// Whether a changed program waits to take over. Once true it stays so until between_steps() has tried that.
  [[nodiscard]] bool has_change();
  void take_over_changes(bool is_asked);
  [[nodiscard]] Result<void> take_over(const ProgramText& next);

  const Invocation& invocation_;
  Session& session_;
  LiveScreen* screen_;
  ProgramText program_;
  std::shared_ptr<const plan::Plan> plan_, running_;  // the first one, and that of now
  std::string findings_;
  bool has_sources_;                                             // the events come from connectors
  bool reads_ahead_ = false;                                     // a thread of its own reads the files
  std::atomic<bool>*hung_up_ = nullptr, *questioned_ = nullptr;  // signals; null: they mean what they always do

  // What the run opens: each part before those that use it.
  std::unique_ptr<MetricsServer> metrics_;
  std::optional<codec::DeadLetterFile> dead_letters_;
  RunClock clock_, sink_clock_;
  std::optional<RunState> state_;
  std::unique_ptr<live::Receipts> receipts_;  // null: messages are not kept
  std::unique_ptr<Recording> recording_;
  std::unique_ptr<codec::EventReader> reader_;
  live::Intake* intake_ = nullptr;  // the reader, if has_sources_
  std::unique_ptr<CrashWatch> crashes_;
  catalog::SinkHost host_;
  std::optional<live::SinkPorts> connectors_;
  std::optional<ResultSink> sink_;
  std::optional<RunReport> report_;
  std::optional<AlertReport> alerts_;
  std::optional<RunMeter> meter_;
  std::optional<LastResult> last_result_;
  std::optional<RunOutlets> outlets_;
  std::optional<live::Deployment> deployment_;
  std::optional<LiveStatus> status_;
  std::optional<ProgramWatch> watch_;
  bool is_change_asked_ = false, has_file_changed_ = false;
  InputFindings findings_told_;
};

}  // namespace varpulis::app
