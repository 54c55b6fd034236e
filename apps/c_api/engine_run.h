#pragma once
#include "apps/c_api/collecting_sink.h"
#include "apps/c_api/compiled_program.h"
#include "apps/c_api/inputs.h"
#include "apps/c_api/outputs.h"
#include "apps/options/run_summary.h"
#include "live/deployment.h"
#include "live/late_events.h"

namespace varpulis::c_api {

/// The implementation of varpulis_engine; varpulis_c.h describes the operations.
class EngineRun {
 public:
  EngineRun(CompiledProgram program, const app::Invocation& options);

  /// After an error the object must not be used.
  [[nodiscard]] Result<void> load(std::string_view state);
  [[nodiscard]] Result<void> feed(std::span<const varpulis_input> inputs, const app::Invocation& options);
  [[nodiscard]] Result<void> advance_time(EventTime time);
  void finish();
  [[nodiscard]] bool is_finished() const { return deployment_.is_finished(); }
  [[nodiscard]] std::string save() const { return deployment_.engine().save(); }

  [[nodiscard]] Outputs take_outputs();
  [[nodiscard]] std::string take_messages() { return std::exchange(sink_.messages, {}).text(); }
  [[nodiscard]] std::string summary() const;

  std::function<bool()> should_stop;

 private:
  [[nodiscard]] Result<void> read_all(codec::EventReader& reader);
  [[nodiscard]] app::RunSummary totals_of(const engine::Statistics& statistics) const;
  void report_late_events();
  void observe_order(const data::Epoch& epoch);
  void report_input(const codec::EventReader& reader);

  CompiledProgram program_;
  CollectingSink sink_;
  live::LateEvents late_events_;
  live::Deployment deployment_;
  bool limits_state_;
  app::Invocation options_;
  SkippedRows skipped_;
  InputTypes input_types_;
  codec::ReadCounts read_counts_;
  std::vector<codec::Finding> findings_;
  std::optional<EventTime> last_time_;
  bool begins_input_ = false;
};

}  // namespace varpulis::c_api
