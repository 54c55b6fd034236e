#include "whynot/investigate_query.h"

#include "whynot/query_changes.h"
#include "whynot/ranking.h"

namespace varpulis::whynot {

Result<void> investigate_query(const Case& of, const engine::Compilation& program, const Setting& setting,
                               bool tries_changes, Answer& answer) {
  const engine::Compilation own = compile(of, &program, {});
  QueryInspection pass(own.plan ? own : program, answer.rule, setting, true);
  VARPULIS_CHECK(pass.run(of));
  pass.conclude(answer);
  rank_misses(answer, nullptr);
  if (answer.has_come_out()) return {};
  if (const QueryInspection::Pattern* const pattern = pass.described();
      pattern != nullptr && pattern->attempts->is_reached()) {
    // What stopped rows before the pattern is not the nearest cause.
    if (answer.stops.empty() || answer.stops.front().depth < pattern->depth) answer.nearest_miss.reset();
    if (!answer.nearest_miss && !pattern->attempts->has_matched())
      answer.nearest_miss = pattern->attempts->nearest_miss();
  }
  if (!tries_changes || answer.fitting.empty()) return {};
  return find_query_changes(of, program, setting, pass, answer);
}

Result<void> note_unmatched_views(const Case& of, const engine::Compilation& program, const Setting& setting,
                                  Answer& answer) {
  const engine::Compilation own = compile(of, &program, {});
  QueryInspection pass(own.plan ? own : program, answer.rule, setting, true);
  if (pass.patterns().empty()) return {};
  VARPULIS_CHECK(pass.run(of));
  for (const QueryInspection::Pattern& each : pass.patterns()) {
    const std::optional<Miss> miss = each.attempts->nearest_miss();
    if (!miss || each.attempts->has_matched()) continue;
    answer.notes.push_back(
        fmt::format("the view {0} did not match: {1}. Hint: run whynot for the rule {0}", each.stream, miss->summary));
  }
  return {};
}

}  // namespace varpulis::whynot
