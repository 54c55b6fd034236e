#include "sema/window_arguments.h"

#include <algorithm>
#include <set>

#include "base/time.h"
#include "sema/bind_trend.h"
#include "sema/window_rows.h"
#include "vpl/tree_node.h"

namespace varpulis::sema {
namespace {

/// Whether a constant is computed from a literal in weeks, directly or through variables.
bool is_written_in_weeks(const Analysis& analysis, const vpl::Expression& value) {
  std::vector<vpl::TreeNode> open;
  open.push_back(vpl::tree_node(value));
  std::set<std::string> followed;
  while (!open.empty()) {
    vpl::TreeNode node = std::move(open.back());
    open.pop_back();
    for (vpl::TreeField& field : node.fields) {
      if (field.name == "in_weeks") return true;
      for (vpl::TreeNode& child : field.nodes) open.push_back(std::move(child));
      const auto* name = node.kind == "name" ? std::get_if<std::string>(&field.scalar) : nullptr;
      if (name == nullptr || !followed.insert(*name).second) continue;
      for (const vpl::Statement& statement : analysis.program.statements) {
        const auto* variable = std::get_if<vpl::VariableDeclaration>(&statement.node);
        if (variable != nullptr && variable->name.text == *name) open.push_back(vpl::tree_node(variable->value));
      }
    }
  }
  return false;
}

/// What the operators of a stream, those in branches included, say about one of its windows.
class WindowSurroundings {
 public:
  /// `has_key`: as if the stream began with `.partition_by`.
  WindowSurroundings(const vpl::StreamDeclaration& stream, const vpl::Call& window, bool has_key) : window_(&window) {
    partition_.name.text = "partition_by";
    if (has_key) before_.push_back(&partition_);
    for (const vpl::Link& link : stream.links) {
      if (const auto* call = std::get_if<vpl::Call>(&link)) visit(*call);
    }
  }
  bool under_watermark = false;
  bool is_ranked = false;
  bool is_aggregated = false;  // by the next operator

 private:
  void visit(const vpl::Call& call) {
    const std::string& name = call.name.text;
    under_watermark = under_watermark || name == "watermark";
    if (is_stream_setting(call)) return;
    if (name == "top") is_ranked = is_ranked || window_ranked_across_keys(before_) == window_;
    if (name == "trend_aggregate" || (name == "aggregate" && !before_.empty() && before_.back() == window_))
      is_aggregated = true;
    const std::size_t outside = before_.size();
    for (const vpl::Argument& argument : call.arguments) {
      for (const vpl::Call& each : argument.branch) visit(each);
      before_.resize(outside);
    }
    before_.push_back(&call);
  }

  const vpl::Call* window_;
  vpl::Call partition_;
  std::vector<const vpl::Call*> before_;
};

/// The names that mean a bound in the argument, because no known field or top-level variable has them.
std::vector<std::string> bounds_read_by(const Analysis& analysis, const Shape& shape,
                                        const catalog::BoundExpression& argument) {
  catalog::FieldUse use;
  argument.collect_fields(use);
  std::vector<std::string> names{"window_start", "window_end"};
  std::erase_if(names, [&](const std::string& name) {
    return !use.fields.contains(name) || shape.find(name) != nullptr || analysis.declarations.variables.contains(name);
  });
  return names;
}

/// Null unless the next operator directly follows a window.
const vpl::Call* window_before(const Pipeline& pipeline) {
  const auto last = std::find_if_not(pipeline.before.rbegin(), pipeline.before.rend(),
                                     [](const vpl::Call* call) { return is_stream_setting(*call); });
  return last != pipeline.before.rend() && (*last)->name.text == "window" ? *last : nullptr;
}

/// Without `.watermark`, only a window that aggregates on arrival can stamp its results with its end.
bool needs_arguments_on_arrival(const Analysis& analysis, const Pipeline& pipeline, const vpl::Call& window) {
  const auto is_time_end = [](const vpl::Argument& argument) {
    if (!argument.name || argument.name->text != "time" || !argument.value) return false;
    const std::string* const word = bare_name(*argument.value);
    return word == nullptr || *word != "last";
  };
  const auto stream = analysis.declarations.streams.find(pipeline.stream);
  return stream != analysis.declarations.streams.end() && std::ranges::any_of(window.arguments, is_time_end) &&
         !WindowSurroundings(*stream->second, window, false).under_watermark;
}

void check_window_bound(Analysis& analysis, const Pipeline& pipeline, SourceSpan at, const std::string& bound,
                        const catalog::BoundExpression& argument) {
  const vpl::Call* const window = window_before(pipeline);
  if (!pipeline.shape.may_have(bound)) {
    analysis
        .error(
            code::operator_argument, at,
            fmt::format("`{}` has no value here, because an operator after the window has replaced the fields", bound))
        .help = fmt::format("pass it on, as in `.select({0}: {0}, ...)`", bound);
  } else if (window != nullptr && needs_arguments_on_arrival(analysis, pipeline, *window)) {
    analysis
        .error(code::operator_argument, at,
               fmt::format("the argument of an aggregate cannot read `{}` with `time: end` but no `.watermark`", bound))
        .help = "add `.watermark` or remove `time: end`; if the events have a field with this name, declare it";
  } else if (window != nullptr && !argument.dependence().tables.empty()) {
    analysis
        .error(code::operator_argument, at,
               fmt::format("the argument of an aggregate cannot both read `{}` and look up a table", bound))
        .help = "look the table up in a `.select` before `.window`; a lookup happens before the bounds are known";
  }
}

}  // namespace

void bind_window_bounds(Analysis& analysis, const Pipeline& pipeline, SourceSpan at, catalog::BoundArgument& item) {
  const auto is_window = [](const vpl::Call* call) { return call->name.text == "window"; };
  // SQL has rejected the bounds of the query's own window, so these names are columns.
  if (analysis.binds_sql || std::ranges::none_of(pipeline.before, is_window)) return;
  for (const catalog::BoundAggregate& call : item.aggregates) {
    for (const catalog::ExpressionPtr& argument : call.arguments) {
      if (!argument) continue;
      for (const std::string& bound : bounds_read_by(analysis, pipeline.shape, *argument)) {
        if (std::ranges::count(item.names, bound) == 0) item.names.push_back(bound);
        check_window_bound(analysis, pipeline, at, bound, *argument);
      }
    }
  }
}

bool bind_calendar_unit(Analysis& analysis, const catalog::Parameter& parameter, const vpl::Expression& value,
                        catalog::BoundArgument& result) {
  const auto* literal = std::get_if<vpl::DurationLiteral>(&value.node);
  result.months = literal == nullptr ? 0 : literal->months;
  if (result.months > 0 && !parameter.takes_months) {
    analysis
        .error(code::operator_argument, value.at,
               fmt::format("`{}` must be a duration of fixed length, found `{}`", parameter.name, literal->text))
        .help = "months and years vary in length; use days, such as `30d`";
    return false;
  }
  const bool is_whole_weeks =
      result.constant.kind() == data::Kind::duration && result.constant.as_duration() % (7 * ns_per_day) == 0;
  result.in_weeks = parameter.takes_months && is_whole_weeks && is_written_in_weeks(analysis, value);
  return true;
}

void add_window_context(Analysis& analysis, const Pipeline& pipeline, const vpl::Call& window,
                        catalog::BoundCall& bound) {
  const auto stream = analysis.declarations.streams.find(pipeline.stream);
  if (stream == analysis.declarations.streams.end()) return;
  // The key of a pattern applies wherever it is written, but only aligned windows can rank across keys.
  const catalog::BoundArgument* const align = bound.find("align");
  const bool can_rank = align != nullptr && align->constant.is_true() && bound.find("early") == nullptr;
  const WindowSurroundings surroundings(*stream->second, window,
                                        can_rank && pipeline.pattern && pipeline.pattern->partition);
  if (const catalog::BoundArgument* empty = bound.find("empty");
      empty != nullptr && empty->constant.is_true() && !surroundings.is_aggregated) {
    analysis
        .error(code::operator_argument, empty->at,
               "`empty: true` cannot be used without `.aggregate` directly after `.window`")
        .help =
        "add `.aggregate` there, because an empty window has no events to emit; put `.partition_by` and filters before "
        "`.window`";
  }
  if (const catalog::BoundArgument* time = bound.find("time"); time != nullptr && !surroundings.is_aggregated) {
    analysis
        .error(code::operator_argument, time->at, "`time` cannot be used without `.aggregate` directly after `.window`")
        .help = "add `.aggregate` there, or remove `time`: the events of a window keep their own timestamps";
  }
  // The windows of trends do not lie on a grid under `.watermark`.
  if (surroundings.under_watermark && trend_call(*stream->second) == nullptr)
    bound.arguments.push_back({.name = "under_watermark", .at = window.at});
  if (surroundings.is_ranked) bound.arguments.push_back({.name = "ranked", .at = window.at});
}

}  // namespace varpulis::sema
