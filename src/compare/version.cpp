#include "compare/version.h"

#include <algorithm>

#include "compare/origins.h"
#include "engine/attached_outside.h"
#include "sema/secret_places.h"

namespace varpulis::compare {
namespace {

/// A window tells its start and end only to those who ask: a condition that always holds does.
std::vector<whynot::Edit> span_edits(const vpl::Program& program) {
  std::set<SourceSpan> places;  // the streams of a loop share theirs
  for (const vpl::Statement& statement : program.statements) {
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr || stream->is_sql) continue;
    bool has_window = false;
    for (const vpl::Link& link : stream->links) {
      const auto* const call = std::get_if<vpl::Call>(&link);
      if (call == nullptr) continue;
      if (call->name.text == "window") has_window = true;
      if (call->name.text == "aggregate" && std::exchange(has_window, false))
        places.insert({.file = call->at.file, .begin = call->at.end, .end = call->at.end});
    }
  }
  std::vector<whynot::Edit> edits;
  edits.reserve(places.size());
  for (const SourceSpan at : places)
    edits.push_back({.at = at, .text = " .where(window_start is not null or window_end is not null or true)"});
  return edits;
}

/// Whether a pattern reads made rows: the text of their streams is part of its hash, and so of the ids of its matches.
bool shows_in_results(const plan::Plan& plan) {
  return std::ranges::any_of(plan.stages, [&](const plan::Stage& stage) {
    const auto has_pattern = [](const catalog::BoundOperator& each) { return each.spec->pattern() != nullptr; };
    const auto has_maker = [&](std::uint32_t rank) {
      return std::ranges::any_of(plan.stages[rank].operators, &makes_rows);
    };
    return std::ranges::any_of(stage.operators, has_pattern) && std::ranges::any_of(stage.upstream, has_maker);
  });
}

std::shared_ptr<const plan::Plan> traceable(const whynot::Case& program, const engine::Compilation& written) {
  std::shared_ptr<const plan::Plan> plan = written.plan;
  if (!plan) return plan;
  const std::vector<whynot::Edit> edits = span_edits(written.program);
  if (!edits.empty() && !shows_in_results(*plan)) {
    if (auto with_spans = whynot::compile(program, &written, edits).plan) plan = std::move(with_spans);
  }
  for (const plan::Stage& stage : plan->stages) {
    for (const catalog::BoundOperator& each : stage.operators) {
      if (const catalog::PatternPtr pattern = each.spec->pattern()) pattern->recorded_events_max = match_events_max;
    }
  }
  return plan;
}

}  // namespace

Result<Version> Version::of(const whynot::Case& program) {
  Version version{.written = whynot::compile(program, nullptr, {}), .plan = nullptr};
  version.plan = traceable(program, version.written);
  if (!version.plan)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} has errors. Hint: run `varpulis check` on the program for details", program.name));
  sema::hide_secrets(version.written.sources, program.catalog);
  return version;
}

std::shared_ptr<const plan::Plan> edited_plan(const whynot::Case& program, const Version& version,
                                              const std::vector<whynot::Edit>& edits) {
  const engine::Compilation written = whynot::compile(program, &version.written, edits);
  whynot::Case edited = program;
  edited.text = written.sources.text(0);
  edited.outside = engine::with_attached_files(program.outside, program.text);
  edited.read_file = [&](const std::string& path) -> Result<std::string> {
    for (std::uint32_t file = 1; file < written.sources.size(); ++file) {
      if (written.sources.name(file) == path) return std::string(written.sources.text(file));
    }
    return program.read_file(path);
  };
  return traceable(edited, written);
}

std::set<std::string, std::less<>> stages_behind(const plan::Plan& plan, std::string_view type) {
  const auto gives = [&](const plan::Stage& stage) {
    const auto emits = [&](const catalog::BoundOperator& each) {
      const std::optional<catalog::EmittedEvents> emitted = each.spec->emitted();
      return emitted && emitted->type == type;
    };
    return stage.name == type || std::ranges::find(stage.routes, type) != stage.routes.end() ||
           std::ranges::any_of(stage.operators, emits);
  };
  const auto may_give_any = [](const catalog::BoundOperator& each) {
    return each.name == "process" || each.name == "fork" || (each.name == "emit" && !each.spec->emitted()) ||
           (each.spec->pattern() && each.spec->pattern()->on_timeout);
  };
  const bool is_known = std::ranges::any_of(plan.stages, gives);
  std::set<std::string, std::less<>> names;
  for (const plan::Stage& stage : plan.stages) {
    if (is_known ? !gives(stage) : std::ranges::none_of(stage.operators, may_give_any)) continue;
    names.insert(stage.name);
    for (const std::uint32_t rank : stage.needed) names.insert(plan.stages[rank].name);
  }
  return names;
}

std::string_view stream_of(std::string_view stage) { return stage.substr(0, stage.find('#')); }

}  // namespace varpulis::compare
