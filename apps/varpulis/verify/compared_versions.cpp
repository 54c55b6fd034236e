#include "apps/varpulis/verify/compared_versions.h"

#include "apps/varpulis/verify/compared_events.h"
#include "compare/render.h"
#include "compare/wording.h"

namespace varpulis::app {

std::vector<Option> with_options_of_compare(std::vector<Option> own) {
  own.push_back(integer_option("limit", "N",
                               "Maximum number of gained, lost and changed alerts to list, each. Default: 10 in text, "
                               "200 in HTML, all in JSON"));
  return with_comparison_options(std::move(own));
}

Result<compare::Comparison> compare_files(const std::string& before, const std::string& after,
                                          const std::vector<std::string>& events, const Invocation& invocation,
                                          Session& session) {
  if (std::ranges::count(events, "-") + (before == "-" ? 1 : 0) + (after == "-" ? 1 : 0) > 1)
    return Error(ErrorCode::invalid_argument,
                 "standard input (-) is specified more than once. Hint: use files for the other inputs");
  VARPULIS_TRY(const std::unique_ptr<ComparedEvents> input, ComparedEvents::open(events, invocation, session));
  VARPULIS_TRY(const whynot::Case earlier, input->program(before));
  VARPULIS_TRY(const whynot::Case later, input->program(after));
  VARPULIS_TRY(compare::Comparison found, compare::compare_versions(earlier, later, input->setup(), input->teller()));
  for (const std::string& note : found.notes) session.error.write(fmt::format("note: {}\n", session.error.shown(note)));
  session.error.flush();
  return found;
}

std::string comparison_text(const compare::Comparison& comparison, const Invocation& invocation,
                            const Session& session) {
  constexpr std::size_t listed_default = 10;
  const std::size_t listed =
      invocation.has("limit") ? static_cast<std::size_t>(invocation.integer("limit")) : listed_default;
  return compare::render_text(comparison, listed,
                              {.columns = session.out.columns(), .has_colour = session.out.is_colored()});
}

std::string comparison_json(JsonObject json, const compare::Comparison& comparison, const Invocation& invocation,
                            Session& session) {
  const auto listed = invocation.has("limit") ? static_cast<std::size_t>(invocation.integer("limit")) : SIZE_MAX;
  if (std::ranges::any_of(compare::fates,
                          [&](compare::Fate fate) { return comparison.difference.count(fate) > listed; }))
    session.error.write(fmt::format("note: the list is truncated by --limit; in total, {}\n",
                                    compare::fates_text(comparison.difference)));
  compare::add_differences(json, comparison, listed);
  return json.text() + '\n';
}

}  // namespace varpulis::app
