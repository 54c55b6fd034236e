#include "coverage/structure.h"

#include <algorithm>

#include "catalog/pattern_forms.h"
#include "coverage/trial.h"

namespace varpulis::coverage {
namespace {

/// The pattern of a stream, if an observer is told of its runs.
catalog::PatternPtr observed_pattern(const plan::Stage& stage) {
  for (const catalog::BoundOperator& each : stage.operators) {
    catalog::PatternPtr pattern = each.name == "->" ? each.spec->pattern() : nullptr;
    if (pattern && pattern->selection == catalog::MatchSelection::next) return pattern;
  }
  return nullptr;
}

bool has_pattern(const plan::Stage& stage) {
  return std::ranges::any_of(stage.operators, [](const catalog::BoundOperator& each) {
    return each.name == "->" || each.name == "trend_aggregate";
  });
}

class Structure {
 public:
  Structure(engine::Compilation& compilation, const Trace& trace, const catalog::Catalog& catalog, Points& points)
      : compilation_(compilation), trace_(trace), catalog_(catalog), points_(points) {}

  ActiveParts add() {
    for (const plan::Stage& stage : compilation_.plan->stages) {
      stages_[stage.name] = &stage;
      add_operators(stage);
    }
    for (vpl::Statement& statement : compilation_.program.statements) {
      const auto* pattern = std::get_if<vpl::PatternDeclaration>(&statement.node);
      if (pattern == nullptr) continue;
      patterns_[pattern->name.text] = &statement;
      for (const Part& part : parts_of(statement, catalog_)) note(points_, part.point, false);  // it may be unused
    }
    for (vpl::Statement& statement : compilation_.program.statements) {
      const auto* stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
      const auto stage = stream == nullptr ? stages_.end() : stages_.find(stream->name.text);
      if (stage != stages_.end()) add_stream(statement, *stream, *stage->second);
    }
    return std::move(active_);
  }

 private:
  /// Settings are no operators, and of operators that run as one, one stands for all.
  void add_operators(const plan::Stage& stage) {
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      SourceSpan at = stage.operators[op].at;
      const std::string_view text = compilation_.sources.text(at);
      if (!text.starts_with('.')) continue;
      at.end = at.begin + static_cast<std::uint32_t>(std::min(text.find_first_of("( \t\r\n"), text.size()));
      note(points_, {.at = at, .goal = Goal::operation}, trace_.of(stage.name).operators.contains(op));
    }
  }

  void add_stream(vpl::Statement& statement, const vpl::StreamDeclaration& stream, const plan::Stage& stage) {
    const Trace::Stream& seen = trace_.of(stage.name);
    std::vector<Part> parts = parts_of(statement, catalog_);
    const auto* event = std::get_if<vpl::EventSource>(&stream.source.node);
    if (!has_pattern(stage)) {
      if (event != nullptr) parts.erase(parts.begin());
      add_source(stream.source, seen);
    } else if (event != nullptr && !event->from && patterns_.contains(event->step.type.text)) {
      const std::vector<Part> named = parts_of(*patterns_.at(event->step.type.text), catalog_);
      parts.insert(parts.erase(parts.begin()), named.begin(), named.end());
    }
    add_parts(parts, observed_pattern(stage), seen);
  }

  void add_source(const vpl::Source& source, const Trace::Stream& seen) {
    if (const auto* composite = std::get_if<vpl::CompositeSource>(&source.node)) {
      for (const vpl::SourceItem& item : composite->items)
        note(points_, {.at = item.type.at, .goal = Goal::input}, seen.types.contains(item.type.text));
      return;
    }
    const auto* event = std::get_if<vpl::EventSource>(&source.node);
    const bool is_bare = event != nullptr && (event->from || !event->step.filter);
    const SourceSpan at = event == nullptr ? source.at : is_bare ? event->step.type.at : event->step.at;
    note(points_, {.at = at, .goal = Goal::source}, !seen.types.empty());
  }

  void add_parts(const std::vector<Part>& parts, const catalog::PatternPtr& pattern, const Trace::Stream& seen) {
    std::uint32_t step = 0;  // the description has them in the order of the text
    for (const Part& part : parts) {
      if (!seen.types.empty()) active_.all.insert(part.point);
      if (pattern && part.point.goal == Goal::step) {
        while (step < pattern->steps.size() && catalog::is_silence(pattern->steps[step])) ++step;
        note(points_, part.point, seen.steps.contains(step++));
      } else if (part.bounds_pattern && seen.has_expired) {
        note(points_, part.point, true);  // old events may also leave a run that goes on, which takes a trial
      } else {
        note(points_, part.point, false);
        if (!seen.types.empty()) active_.undecided.insert(part.point);
      }
    }
  }

  engine::Compilation& compilation_;
  const Trace& trace_;
  const catalog::Catalog& catalog_;
  Points& points_;
  std::map<std::string, const plan::Stage*> stages_;
  std::map<std::string, vpl::Statement*> patterns_;
  ActiveParts active_;
};

}  // namespace

ActiveParts add_structure(engine::Compilation& compilation, const Trace& trace, const catalog::Catalog& catalog,
                          Points& points) {
  return Structure(compilation, trace, catalog, points).add();
}

}  // namespace varpulis::coverage
