#include "apps/varpulis/server/trials/trial_kinds.h"
#include "compare/render.h"
#include "input/ordering.h"
#include "server/trials.h"

namespace varpulis::app {
namespace {

whynot::Case compared_in_trial(const Trial& trial, TrialBadRecords& bad_records) {
  return {
      .name = std::string(Trial::program_name),
      .text = trial.source,
      .read_file = &refuse_file,
      .open_events = [&trial, &bad_records](
                         const plan::Plan& plan) { return codec::open_ordered_reader(trial.input(plan, bad_records)); },
      .catalog = trial.catalog,
      .outside = trial.outside()};
}

std::string comparison_answer(const compare::Comparison& found, std::size_t listed_max) {
  JsonObject answer;
  compare::add_differences(answer, found, listed_max);
  answer.set("events", found.events).set("same_count", found.difference.same);
  for (const compare::Fate fate : compare::fates)
    answer.set(fmt::format("{}_count", name(fate)), found.difference.count(fate));
  return answer.set("notes", JsonList::of(found.notes)).text();
}

}  // namespace

Result<TrialAnswer> try_comparison(const Trial& trial) {
  constexpr std::int64_t listed_default = 100;
  VARPULIS_TRY(const std::optional<std::int64_t> limit, trial.body.number_if_given("limit"));
  VARPULIS_TRY(const std::string old_source, trial.body.text("old_source"));
  const Trial earlier{
      .catalog = trial.catalog, .head = trial.head, .body = trial.body, .source = old_source, .files = trial.files};
  for (const Trial* const each : {&trial, &earlier}) {
    const engine::Compilation compilation = each->compile_to_run();
    if (!compilation.plan && each == &earlier)
      return Error(
          ErrorCode::invalid_argument,
          "the program in `old_source` has errors. Hint: check that program on its own to see the diagnostics");
    if (!compilation.plan) return mistakes_of(compilation);
    VARPULIS_CHECK(check_triable(*compilation.plan));
  }
  TrialBadRecords bad_records;
  std::uint64_t bad_count = 0;
  const auto count_bad = [&](const compare::Run& run, const plan::Plan& /*plan*/) {
    bad_count = std::max(bad_count, run.reader().counts().bad_records);
  };
  VARPULIS_TRY(compare::Comparison found,
               compare::compare_versions(compared_in_trial(earlier, bad_records), compared_in_trial(trial, bad_records),
                                         {}, count_bad));
  if (!bad_records.listed.empty()) found.notes.push_back(bad_records.note(bad_count));
  return TrialAnswer{.rest = comparison_answer(found, static_cast<std::size_t>(limit.value_or(listed_default)))};
}

}  // namespace varpulis::app
