#pragma once
// What another version of a pipeline does to its state, as responses and the log report it.
#include <optional>
#include <string>
#include <vector>

#include "base/json_writer.h"
#include "plan/state_parts.h"

namespace varpulis::server {

class Body;

/// The state that the next version of a pipeline inherits.
struct HeldState {
  std::optional<std::vector<state::BlobName>> parts = {};  // none: the worker has not reported them
  std::string uncertainty = {};                            // why it has not
  bool is_lost = false;                                    // the pipeline has stopped, and state is not persisted

  /// For the head of a sandbox request, and back.
  void add_to(JsonObject& head) const;
  [[nodiscard]] static Result<HeldState> from(const Body& head);
};

struct StateChanges {
  std::vector<plan::StreamChange> streams = {};
  std::vector<std::string> lost = {};  // reset streams, and removed streams that had state
  std::string uncertainty = {};        // why `streams` is only an estimate; empty: it is exact

  /// `stored` is the plan of the stored version, which stands in for unreported parts. It may be null.
  [[nodiscard]] static StateChanges of(const HeldState& held, const plan::Plan* stored, const plan::Plan& next);

  [[nodiscard]] bool may_lose_state() const { return !lost.empty() || !uncertainty.empty(); }
  /// Adds `changes`, `state_lost` and `uncertainty`.
  JsonObject& add_to(JsonObject& response) const;
  /// Each follows the name of the pipeline. A paused pipeline loses nothing until it resumes.
  [[nodiscard]] std::vector<std::string> log_lines(bool is_paused) const;
};

}  // namespace varpulis::server
