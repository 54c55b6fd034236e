#include "sema/check_pipeline.h"

#include <map>

#include "sema/aggregated_rows.h"
#include "sema/check_top.h"
#include "sema/lower_expression.h"
#include "sema/window_rows.h"

namespace varpulis::sema {
namespace {

const vpl::Argument* first_argument(const vpl::Call& call) {
  return call.arguments.empty() || !call.arguments[0].value ? nullptr : &call.arguments[0];
}

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

/// The duration that is the whole argument; null if it is something else.
const vpl::DurationLiteral* duration_argument(const vpl::Argument& argument) {
  return argument.value ? std::get_if<vpl::DurationLiteral>(&argument.value->node) : nullptr;
}

class PipelineCheck {
 public:
  PipelineCheck(Analysis& analysis, const PipelineFacts& facts) : analysis_(analysis), facts_(facts) {}

  void run() {
    for (const vpl::Call* call : facts_.calls) check(*call);
    check_arrows();
    check_lateness();
    check_alignment();
  }

 private:
  void check(const vpl::Call& call) {
    check_order(call);
    check_pattern_setting(call);
    check_repeated_setting(call);
    check_names(call);
    check_partition(call);
    check_reach(call);
    check_concurrent(call);
    check_join_window(call);
    if (call.name.text == "top") check_top(analysis_, facts_, seen_, call);
    for (const vpl::Argument& argument : call.arguments) check_branch(argument.branch);
    seen_.push_back(&call);
    first_named_.try_emplace(call.name.text, &call);
  }

  /// A branch of `.fork` goes on from what stands before the fork; the other branches and what follows do not see its operators, but for
  /// `.having`, which filters the results of all branches.
  void check_branch(const std::vector<vpl::Call>& branch) {
    const std::size_t outside = seen_.size();
    const vpl::Call* const blocker = blocker_;
    const bool aggregated = std::exchange(branch_aggregates_, false);
    for (const vpl::Call& call : branch) check(call);
    branch_aggregates_ = branch_aggregates_ || aggregated || earlier("aggregate") != nullptr;
    for (; seen_.size() > outside; seen_.pop_back()) {
      if (earlier(seen_.back()->name.text) == seen_.back()) first_named_.erase(seen_.back()->name.text);
    }
    blocker_ = blocker;
  }

  [[nodiscard]] const vpl::Call* earlier(std::string_view name) const {
    const auto found = first_named_.find(name);
    return found == first_named_.end() ? nullptr : found->second;
  }

  void check_order(const vpl::Call& call) {
    const std::string& name = call.name.text;
    if (name == "having" && earlier("aggregate") == nullptr && !branch_aggregates_ && !facts_.is_pattern &&
        !reads_aggregated_rows(analysis_, facts_.stream)) {
      Diagnostic& found = analysis_.error(code::having_without_aggregate, call.name.at,
                                          "`.having` has no preceding `.aggregate` whose results it could filter");
      found.help = "use `.where` to filter events";
      found.fixes.push_back({.at = call.name.at,
                             .replacement = "where",
                             .title = "replace `having` with `where`",
                             .applicability = Applicability::maybe_incorrect});
    } else if (name == "aggregate") {
      if (const vpl::Call* first = earlier("aggregate")) {
        second(code::second_aggregate, call, *first);
      } else if (earlier("window") == nullptr && earlier("process") == nullptr && !facts_.is_join &&
                 !facts_.is_pattern && !facts_.is_over_table) {
        analysis_
            .warning(code::aggregate_without_window, call.name.at,
                     "`.aggregate` has no `.window`, so each event is aggregated separately")
            .help = "add `.window(...)` before `.aggregate`, with the duration or event count that one result covers";
      }
    } else if (name == "window") {
      if (const vpl::Call* first = earlier("window")) second(code::second_window, call, *first);
    } else if (name == "partition_by" && earlier("window") != nullptr && earlier("aggregate") == nullptr &&
               !facts_.is_pattern) {
      Diagnostic& found =
          analysis_.warning(code::partition_after_window, call.name.at,
                            "`.partition_by` after `.window` only groups the results: all keys share one window");
      found.labels.push_back({.at = earlier("window")->name.at, .message = "the window"});
      found.help = "move `.partition_by` before `.window` to use a separate window per key";
    }
  }

  void second(std::string_view code, const vpl::Call& call, const vpl::Call& first) {
    Diagnostic& found = analysis_.error(code, call.name.at,
                                        fmt::format("duplicate `.{}`: only one is allowed per stream", call.name.text));
    found.labels.push_back({.at = first.name.at, .message = "first specified here"});
    found.help = "move the second operator to a stream that reads this one";
  }

  void check_pattern_setting(const vpl::Call& call) {
    const auto* const event = std::get_if<vpl::EventSource>(&facts_.stream.source.node);
    const bool is_told = event != nullptr && event->step.type.text.empty();  // that the source cannot be read
    if (facts_.is_pattern || is_told) return;
    const std::string& name = call.name.text;
    const catalog::OperatorDescriptor* descriptor = analysis_.catalog.find_operator(name);
    if (name == "within") {
      analysis_
          .error(code::within_without_pattern, call.name.at,
                 "`.within` sets a pattern timeout, but this stream has no pattern")
          .help = "use `.window(...)` to group events by time, or define a pattern with `->`";
    } else if (is_one_of(name, {"strict", "stnm", "stam", "each", "longest", "subsets", "skip", "selection",
                                "step_within", "episode"})) {
      analysis_
          .warning(code::setting_without_pattern, call.name.at,
                   fmt::format("`.{}` has no effect: this stream has no pattern", name))
          .help = "remove the operator, or define a pattern with `->`";
    } else if (descriptor != nullptr && descriptor->traits.needs_pattern) {
      analysis_
          .error(code::needs_pattern, call.name.at,
                 fmt::format("`.{}` requires a pattern, but this stream has none", name))
          .help = "define a pattern: `A as a -> B as b`";
    }
  }

  void check_repeated_setting(const vpl::Call& call) {
    const std::string& name = call.name.text;
    if (!is_one_of(name, {"within", "watermark", "allowed_lateness", "skip"}) || earlier(name) == nullptr) return;
    Diagnostic& found =
        analysis_.warning(code::repeated_setting, call.name.at,
                          fmt::format("`.{}` is specified more than once; only the last one applies", name));
    found.labels.push_back({.at = earlier(name)->name.at, .message = "has no effect"});
    found.help = "remove the others";
  }

  void check_names(const vpl::Call& call) {
    const vpl::Argument* first = first_argument(call);
    if (call.name.text == "context" && first != nullptr) {
      const std::string* context = bare_name(*first->value);
      if (context != nullptr && !analysis_.declarations.contexts.contains(*context)) {
        Diagnostic& found = analysis_.error(code::undefined_context, first->value->at,
                                            fmt::format("context `{}` is not declared", *context));
        suggest(found, first->value->at, *context, names_of(analysis_.declarations.contexts),
                fmt::format("declare it: context {}", *context));
      }
    } else if (call.as_type && call.name.text == "emit") {
      const std::string& type = call.as_type->text;
      if (!analysis_.declarations.events.empty() && !analysis_.declarations.events.contains(type) &&
          !analysis_.declarations.streams.contains(type)) {
        Diagnostic& found = analysis_.warning(code::undeclared_output_type, call.as_type->at,
                                              fmt::format("`{}` is not a declared event", type));
        suggest(found, call.as_type->at, type, names_of(analysis_.declarations.events),
                fmt::format("declare it: event {} {{ ... }}", type));
      }
    } else if (call.name.text == "enrich") {
      const auto fields = std::ranges::find_if(call.arguments, [](const vpl::Argument& argument) {
        return argument.name && argument.name->text == "fields";
      });
      const auto* list = fields == call.arguments.end() || !fields->value
                             ? nullptr
                             : std::get_if<vpl::ArrayLiteral>(&fields->value->node);
      if (fields == call.arguments.end() || (list != nullptr && list->elements.empty())) {
        analysis_
            .warning(code::enrich_without_fields, call.name.at, "`.enrich` without `fields` adds nothing to the event")
            .help = "list the fields to copy from the lookup result: `fields: [name, tier]`";
      }
    }
  }

  void check_partition(const vpl::Call& call) {
    if (!is_one_of(call.name.text, {"limit", "distinct", "first"}) || earlier("partition_by") == nullptr) return;
    if (call.name.text != "distinct" && gives_ordered_windows(seen_)) return;
    if (std::ranges::any_of(call.arguments, [](const vpl::Argument& argument) {
          return argument.name && argument.name->text == "per";
        }))
      return;
    Diagnostic& found =
        analysis_.warning(code::global_under_partition, call.name.at,
                          fmt::format("`.{}` ignores `.partition_by` and counts across all keys", call.name.text));
    found.labels.push_back({.at = earlier("partition_by")->name.at, .message = "does not apply to that operator"});
    found.help = call.name.text == "first" ? "write `.limit(1, per: key)` to count for each key"
                                           : "add `per: key` to count for each key";
    if (call.name.text != "distinct" && earlier("top") == nullptr && window_ranked_across_keys(seen_) != nullptr)
      found.help =
          "to rank the keys of each window, write `.top(n, by: x desc)` instead of `.order_by` and `.limit`\n" +
          found.help;
  }

  void check_join_window(const vpl::Call& call) {
    if (!facts_.is_join || call.name.text != "window") return;
    for (const vpl::Argument& argument : call.arguments) {
      const vpl::DurationLiteral* const duration = duration_argument(argument);
      if (duration == nullptr || duration->months == 0) continue;
      analysis_
          .error(code::operator_argument, argument.at,
                 fmt::format("the join window must have a fixed length, found `{}`", duration->text))
          .help = "months and years vary in length; use days, such as `30d`";
    }
  }

  void check_reach(const vpl::Call& call) {
    if (blocker_ != nullptr && !reported_reach_) {
      reported_reach_ = true;
      Diagnostic& found = analysis_.warning(code::unreachable_operator, call.name.at,
                                            fmt::format("no event can reach this `.{}`", call.name.text));
      found.labels.push_back({.at = blocker_->at, .message = "drops every event"});
      found.help = "remove one of the two";
    }
    const vpl::Argument* first = first_argument(call);
    if (first == nullptr || facts_.is_pattern) return;
    const auto* count = std::get_if<vpl::IntegerLiteral>(&first->value->node);
    const auto* condition = std::get_if<vpl::BoolLiteral>(&first->value->node);
    const bool blocks =
        (call.name.text == "limit" && count != nullptr && count->value == 0) ||
        (is_one_of(call.name.text, {"where", "filter", "having"}) && condition != nullptr && !condition->value);
    if (blocks && blocker_ == nullptr) blocker_ = &call;
  }

  /// `.concurrent` runs what follows on several workers, so nothing after it may look at events of other workers.
  void check_concurrent(const vpl::Call& call) {
    const vpl::Call* concurrent = earlier("concurrent");
    if (concurrent != nullptr && is_one_of(call.name.text, {"window", "aggregate", "forecast", "trend_aggregate", "distinct"}))
      refuse_after(*concurrent, call.name.at, fmt::format("`.{}`", call.name.text));
  }

  /// The same for the arrows of patterns.
  void check_arrows() {
    const vpl::Call* concurrent = nullptr;
    for (const vpl::Link& link : facts_.stream.links) {
      const auto* call = std::get_if<vpl::Call>(&link);
      if (call == nullptr && concurrent != nullptr) refuse_after(*concurrent, std::visit([](const auto& each) { return each.at; }, link), "`->`");
      if (call != nullptr && call->name.text == "concurrent" && concurrent == nullptr) concurrent = call;
    }
  }

  void refuse_after(const vpl::Call& concurrent, SourceSpan at, std::string_view what) {
    Diagnostic& found = analysis_.error(code::concurrent_misuse, at,
                                        fmt::format("{} cannot follow `.concurrent` in the same stream", what));
    found.labels.push_back({.at = concurrent.name.at, .message = "parallel processing starts here"});
    found.help = "move it to a stream that reads this one";
  }

  /// Only a watermark makes events late.
  void check_lateness() {
    const vpl::Call* lateness = earlier("allowed_lateness");
    if (lateness == nullptr || earlier("watermark") != nullptr) return;
    analysis_
        .warning(code::lateness_without_watermark, lateness->name.at,
                 "`.allowed_lateness` has no effect without `.watermark`: no event is late")
        .help =
        "add `.watermark(out_of_order: ...)` with the maximum expected event delay, or remove `.allowed_lateness`";
  }

  void check_alignment() {
    const vpl::Call* window = earlier("window");
    if (window == nullptr || earlier("watermark") == nullptr) return;
    // These grids are not counted from the epoch, and the windows of trends are aligned on request only.
    const auto has_own_grid = [](const vpl::Argument& each) {
      const vpl::DurationLiteral* const duration = duration_argument(each);
      return (each.name && is_one_of(each.name->text, {"zone", "offset"})) ||
             (duration != nullptr && (duration->months > 0 || duration->in_weeks()));
    };
    if (std::ranges::any_of(window->arguments, has_own_grid) || earlier("trend_aggregate") != nullptr) return;
    for (const vpl::Argument& argument : window->arguments) {
      if (!argument.name || argument.name->text != "align") continue;
      Diagnostic& found =
          analysis_.warning(code::alignment_under_watermark, argument.name->at,
                            "`align` has no effect with `.watermark`: windows are already aligned to the Unix epoch");
      found.help = "remove `align`";
    }
  }

  Analysis& analysis_;
  const PipelineFacts& facts_;
  std::vector<const vpl::Call*> seen_;
  std::map<std::string_view, const vpl::Call*> first_named_;  // among seen_
  const vpl::Call* blocker_ = nullptr;
  bool reported_reach_ = false;
  bool branch_aggregates_ = false;  // a branch of an earlier fork
};

}  // namespace

void check_pipeline(Analysis& analysis, const PipelineFacts& facts) {
  if (!facts.stream.is_sql) PipelineCheck(analysis, facts).run();
}

}  // namespace varpulis::sema
