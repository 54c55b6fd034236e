#pragma once
// What a server reports about the effect of another version on a pipeline's state, and the question before a loss.
#include <string>
#include <vector>

#include "api_client/pipelines.h"
#include "apps/varpulis/cli/commands.h"
#include "plan/state_parts.h"

namespace varpulis::app {

struct StateReport {
  std::vector<plan::StreamChange> streams = {};
  std::vector<plan::StreamChange> lost = {};  // reset streams, and removed streams that had state
  std::string uncertainty = {};               // why the report is only an estimate; empty: it is exact
  bool is_pending = false;                    // the pipeline is paused, and loads the version when it resumes

  /// From a response of `/reload`, `/rollback` or `/plan`, of any release.
  [[nodiscard]] static StateReport of(const data::Map& response, const api_client::Pipeline& pipeline);

  [[nodiscard]] bool may_lose_state() const { return !lost.empty() || !uncertainty.empty(); }
  /// A line for each stream.
  [[nodiscard]] std::string table() const;
  /// Follows the word "state": `reset for Totals`. It has "preserved" only if nothing may be lost.
  [[nodiscard]] std::string summary() const;
  /// A line for each loss.
  [[nodiscard]] std::string warnings(const api_client::Pipeline& pipeline) const;
};

/// Whether a user can answer a question.
[[nodiscard]] bool is_attended(Session& session);
/// Asks at a terminal if state may be lost, unless --yes is specified. Scripts are not asked.
[[nodiscard]] bool agrees_to(const StateReport& planned, const Invocation& invocation, Session& session);
[[nodiscard]] Option yes_option();

}  // namespace varpulis::app
