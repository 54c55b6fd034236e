#pragma once
// The options that `run` and `simulate` share, and what follows from them.
#include <memory>
#include <vector>

#include "apps/options/engine_options.h"
#include "apps/options/run_summary.h"
#include "apps/varpulis/run/event_loop.h"
#include "apps/varpulis/run/live_statistics.h"
#include "apps/varpulis/run/result_sink.h"
#include "apps/varpulis/run/run_pages.h"
#include "codec/dead_letter.h"
#include "replay/recording.h"

namespace varpulis::app {

/// A command's own options with those about its input and its engine behind them.
[[nodiscard]] std::vector<Option> with_run_options(std::vector<Option> own);
[[nodiscard]] Option provenance_option();
/// What is wanted of matches beside outputs: `--provenance`, `--svg`, `--html`, `-o timeline`. The program has to be compiled for it.
[[nodiscard]] bool wants_matches(const Invocation& invocation);
/// Matches that are kept for `--svg`.
[[nodiscard]] std::size_t drawings_max_of(const Invocation& invocation);
[[nodiscard]] live::Deployment::Options deployment_options_of(const Invocation& invocation, const plan::Plan& plan);
/// Both together.
[[nodiscard]] live::Instance::Options instance_options_of(const Invocation& invocation, const plan::Plan& plan);
/// Writes notes and warnings to standard error, at once. The session outlives it.
[[nodiscard]] std::function<void(Severity, std::string_view)> teller_of(Session& session);
/// The checkpoints of that name in --checkpoint-dir; null: there is none.
[[nodiscard]] std::unique_ptr<live::CheckpointFolder> checkpoints_of(const Invocation& invocation, std::string_view name);

/// The given options on which results depend: how events are read, and the limits of the engine.
[[nodiscard]] replay::Recording::Settings recorded_settings(const Invocation& invocation);
/// Opens a recording, and adds the options of the recorded run to `invocation`.
[[nodiscard]] Result<std::unique_ptr<replay::Recording>> load_recording(const std::string& path, Invocation& invocation,
                                                                        const Session& session);

/// What is wrong with --title; empty: nothing.
[[nodiscard]] std::string_view title_misuse(const Invocation& invocation);
/// Warns where --partition-by names a field by which the program does not divide rows.
void check_division(const Invocation& invocation, const plan::Plan& plan, Session& session);
/// Errors: a file that is written after the run cannot be. Warns where matches are to be drawn and the program has no patterns.
[[nodiscard]] Result<void> check_drawings(const Invocation& invocation, const plan::Plan& plan, Session& session);

/// A run that is over, but for its closing summary.
struct EndedRun {
  const Invocation& invocation;
  live::Instance& instance;
  InputFindings& findings;  // of its input
  ResultSink& sink;
  RunPages& pages;
  codec::DeadLetterFile* dead_letters = nullptr;  // null: none was asked for
  const whynot::Case* again = nullptr;           // the same run once more; null: its input can be read only once
  std::vector<std::string> inputs;               // as the user named them
  double seconds = 0;
  std::string title;  // of drawings: what the program is called
  bool could_be_sorted = false;  // the order of arrival was asked for, or nothing
  std::function<LiveStatistics()> live = nullptr;  // of a run whose events come from connectors
};

/// Writes what is held back, saves the last checkpoint, prints the summary and writes the report; the command has failed when the run did, or when something could not be written.
[[nodiscard]] int finish_run(const EndedRun& run, const Result<LoopResult>& result, Session& session);

}  // namespace varpulis::app
