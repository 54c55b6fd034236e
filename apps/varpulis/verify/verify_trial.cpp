#include "apps/varpulis/server/trials/trial_kinds.h"
#include "base/base64.h"
#include "base/split.h"
#include "library/run_clock.h"
#include "live/recent_events.h"
#include "server/trials.h"
#include "verify/render.h"

namespace varpulis::app {
namespace {

Result<live::RecordedInput> recorded_input_of(const server::Body& head) {
  live::RecordedInput input;
  VARPULIS_TRY(const std::string entries, head.text("entries"));
  VARPULIS_TRY(const std::string connectors, head.text("protected"));
  VARPULIS_TRY(const std::optional<bool> is_complete, head.truth_if_given("complete"));
  VARPULIS_TRY(const std::optional<std::int64_t> idle_timeout, head.number_if_given("idle_timeout"));
  VARPULIS_TRY(const std::optional<std::int64_t> max_delay, head.number_if_given("max_delay"));
  input.entries = from_base64(entries).value_or("");
  input.is_complete = is_complete.value_or(false);
  input.idle_timeout = idle_timeout.value_or(0);
  input.max_delay = max_delay.value_or(0);
  // The API has an empty name.
  for (std::string_view rest = connectors; !rest.empty(); rest.remove_prefix(rest.find('\n') + 1))
    input.protected_inputs.emplace_back(rest.substr(0, rest.find('\n')));
  return input;
}

}  // namespace

Result<TrialAnswer> try_verification(const Trial& trial) {
  constexpr std::int64_t listed_default = 20;
  constexpr std::int64_t search_max = server::Trials::time_max / 2;
  VARPULIS_TRY(const std::optional<std::int64_t> limit, trial.body.number_if_given("limit"));
  VARPULIS_TRY(const live::RecordedInput input, recorded_input_of(trial.head));
  const engine::Compilation compilation = trial.compile_to_run();
  if (!compilation.plan) return mistakes_of(compilation);
  if (!compilation.plan->lookups.empty())
    return Error(
        ErrorCode::invalid_argument,
        "the server does not record the results of `.enrich`. Hint: verify a recording of `varpulis run --record`");

  const std::atomic<bool> is_interrupted = false;
  RunClock clock(is_interrupted);
  std::atomic<std::size_t> bytes = 0;
  live::RecentInput journal(SIZE_MAX, bytes);
  const whynot::Case program{
      .name = std::string(Trial::program_name),
      .text = trial.source,
      .read_file = &refuse_file,
      .open_events = [&](const plan::Plan& plan) { return input.read(journal, plan, trial.catalog, clock); },
      .catalog = trial.catalog,
      .outside = trial.outside()};
  compare::Setup setup{.engine = {.idle_timeout = input.idle_timeout, .max_delay = input.max_delay}};
  const std::string ignored = trial.given("ignore");
  for (const std::string_view field : split_at(ignored, ',')) setup.ignored.fields.emplace_back(field);
  const std::int64_t deadline = clock.now() + search_max;
  VARPULIS_TRY(verify::Verification found,
               verify::verify(program, setup, {.is_out_of_time = [&] { return clock.now() > deadline; }}));
  if (!input.is_complete)
    found.notes.emplace_back("the pipeline is older than its recording, so both runs began without its earlier state");
  const auto listed = static_cast<std::size_t>(limit.value_or(listed_default));
  return TrialAnswer{.rest = verify::render_json(found, listed).set("text", verify::render_text(found, listed)).text()};
}

}  // namespace varpulis::app
