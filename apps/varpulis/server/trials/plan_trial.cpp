#include "apps/varpulis/server/trials/trial_kinds.h"
#include "base/json_writer.h"
#include "server/state_changes.h"

namespace varpulis::app {
namespace {

/// As for a run; where that takes credentials or a file, as for a check, which asks for neither.
engine::Compilation compiled_for_plan(const Trial& trial, const std::string& text) {
  engine::Compilation compilation = trial.compile(text, sema::Purpose::simulate, false);
  if (compilation.plan) return compilation;
  return trial.compile(text, sema::Purpose::check, false);
}

}  // namespace

Result<TrialAnswer> try_plan(const Trial& trial) {
  const engine::Compilation next = compiled_for_plan(trial, trial.source);
  if (!next.plan) return mistakes_of(next);
  VARPULIS_TRY(const std::string running, trial.head.text("running"));
  VARPULIS_TRY(const server::HeldState held, server::HeldState::from(trial.head));
  const std::shared_ptr<const plan::Plan> stored = held.parts ? nullptr : compiled_for_plan(trial, running).plan;
  JsonObject answer;
  answer.set_json("from_version", trial.head.json("version"));
  return TrialAnswer{.rest = server::StateChanges::of(held, stored.get(), *next.plan).add_to(answer).text()};
}

}  // namespace varpulis::app
