#include "sema/bind_pattern.h"

#include <algorithm>

#include "catalog/pattern_forms.h"
#include "catalog/skip_to_step.h"
#include "sema/before_arrow.h"
#include "sema/bind_time_limit.h"
#include "sema/check_pattern.h"
#include "sema/check_selection.h"
#include "sema/check_silence.h"
#include "sema/check_succession.h"
#include "sema/conjuncts.h"
#include "sema/constant_value.h"
#include "sema/lint_pattern.h"
#include "sema/pattern_parts.h"
#include "sema/remedies.h"
#include "sema/step_condition.h"
#include "sema/stream_graph.h"

namespace varpulis::sema {
namespace {

using catalog::PatternDescription;
using catalog::PatternPart;
using catalog::PatternStep;

/// Events carry one bit for each step and negation.
constexpr std::size_t items_max = 64;

constexpr std::size_t captures_max = 1024;

/// A `.partition_by` with other arguments is reported like any operator.
bool is_partition(const vpl::Call& call) {
  return call.name.text == "partition_by" && !call.arguments.empty() &&
         std::ranges::all_of(call.arguments, [](const vpl::Argument& each) { return each.value && !each.name; });
}

bool begins_with_not(const vpl::StreamDeclaration& stream) {
  const auto* event = std::get_if<vpl::EventSource>(&stream.source.node);
  return event != nullptr && event->step.negated;
}

/// `.where` and `.filter` before the first arrow: conditions of the first step.
std::vector<const vpl::Call*> filters_of_first_step(const vpl::StreamDeclaration& stream) {
  std::vector<const vpl::Call*> filters;
  if (begins_with_not(stream)) return filters;  // diagnosed
  for (const vpl::Link& link : stream.links) {
    const auto* call = std::get_if<vpl::Call>(&link);
    if (call == nullptr) return filters;
    const bool is_filter = call->name.text == "where" || call->name.text == "filter";
    if (is_filter && call->arguments.size() == 1 && call->arguments[0].value) filters.push_back(call);
  }
  return {};  // no arrow
}

}  // namespace

Preparation preparation_of(const catalog::Catalog& catalog, const vpl::StreamDeclaration& stream) {
  if (begins_with_not(stream)) return {};  // diagnosed
  Preparation found{.calls = calls_of_first_step(catalog, stream), .rows = {}};
  const auto is_filter = [](const vpl::Call* each) { return each->name.text == "where" || each->name.text == "filter"; };
  if (std::ranges::all_of(found.calls, is_filter)) return {};
  found.rows = stream.name.text + "#1";
  return found;
}

namespace {

class PatternBinding {
 public:
  PatternBinding(Analysis& analysis, Pipeline* pipeline) : analysis_(analysis), pipeline_(pipeline) {}

  void check(const vpl::PatternDeclaration& declaration, bool is_unused) {
    bind_declared(declaration);
    if (finish_steps() && is_unused && parts_.is_sound()) lint(nullptr);
  }

  catalog::PatternPtr stream(const vpl::StreamDeclaration& stream, std::vector<BoundInput>& inputs) {
    pattern_->at = stream.source.at;
    const vpl::PatternDeclaration* named = pattern_of(analysis_.declarations, stream);
    if (named != nullptr) {
      bind_declared(*named);
    } else {
      PatternPart whole;
      if (const auto* sequence = std::get_if<vpl::SequenceSource>(&stream.source.node)) {
        for (const vpl::Step& step : sequence->steps) parts_.add(step, whole);
      } else {
        parts_.add(std::get<vpl::EventSource>(stream.source.node).step, whole);
      }
      const auto is_arrow = [](const vpl::Link& link) { return !std::holds_alternative<vpl::Call>(link); };
      const auto last = std::find_if(stream.links.rbegin(), stream.links.rend(), is_arrow);
      for (const vpl::Link& link : stream.links) {
        if (const auto* step = std::get_if<vpl::Step>(&link)) parts_.add(*step, whole);
        if (const auto* group = std::get_if<vpl::Pattern>(&link)) parts_.add(*group, whole, &link == &*last);
      }
      PatternParts::close(whole);
      pattern_->alternatives.push_back(std::move(whole));
    }
    const Preparation preparation = preparation_of(analysis_.catalog, stream);
    if (preparation.calls.empty()) {
      first_filters_ = filters_of_first_step(stream);
    } else if (!pattern_->steps.empty()) {
      pattern_->steps.front().input = preparation.rows;
    }
    bind_settings(stream);
    if (finish_steps() && parts_.is_sound()) lint(&stream);
    if (pipeline_ != nullptr) {
      pipeline_->scope.aliases = names_;
      for (auto& [name, alias] : pipeline_->scope.aliases) alias.is_event = false;
      pipeline_->scope.sequence_values = &pattern_->values;
      add_inputs(inputs);
    }
    return analysis_.errors == errors_ && parts_.is_sound() ? pattern_ : nullptr;
  }

 private:
  // ---- Structure ----

  void bind_declared(const vpl::PatternDeclaration& declaration) {
    pattern_->at = declaration.pattern.at;
    parts_.add(declaration.pattern);
    says_within_ = declaration.within != nullptr;
    if (declaration.within && is_computed_limit(analysis_, *declaration.within)) {
      declared_limit_ = declaration.within.get();
    } else if (declaration.within) {
      const data::Value bound = constant_value(analysis_, *declaration.within);
      if (bound.kind() == data::Kind::duration) pattern_->within = bound.as_duration();
    }
    if (declaration.partition_by) partition_ = {declaration.partition_by.get()};
  }

  // ---- Settings ----

  std::optional<std::uint64_t> duration(const vpl::Call& call) {
    if (call.arguments.size() != 1 || !call.arguments[0].value) return std::nullopt;
    const data::Value value = constant_value(analysis_, *call.arguments[0].value);
    if (value.kind() == data::Kind::duration) return value.as_duration();
    return std::nullopt;  // reported where arguments are bound
  }

  void bind_settings(const vpl::StreamDeclaration& stream) {
    std::optional<std::uint64_t> within;
    PatternStep* latest = pattern_->steps.empty() ? nullptr : &pattern_->steps.front();
    for (const vpl::Link& link : stream.links) {
      const auto* call = std::get_if<vpl::Call>(&link);
      if (call == nullptr) {
        latest = bounded_by_arrow(link, latest);
        continue;
      }
      const std::string& name = call->name.text;
      if (name == "within") {
        says_within_ = true;
        within = duration(*call);
        stream_limit_ = computed_limit_of(analysis_, *call);
      } else if (name == "step_within") {
        if (latest != nullptr) latest->within = duration(*call);
        else if (!pattern_->steps.empty()) refuse_step_within(*call);
      } else if (name == "partition_by") {
        if (!is_partition(*call)) continue;
        if (partition_at_) tell_of_partition(*call);
        else partition_.clear();  // that of the declaration
        partition_at_ = call->name.at;
        for (const vpl::Argument& argument : call->arguments) partition_.push_back(argument.value.get());
      } else if (name == "not") {
        bind_not(*call);
      } else {
        bind_mode(*call);
      }
    }
    // A declared bound can be made tighter, not wider.
    if (within) pattern_->within = pattern_->within ? std::min(*pattern_->within, *within) : *within;
  }

  /// The step that a `.step_within` behind this arrow bounds: `before`, if only a NOT stands here; null for several steps.
  PatternStep* bounded_by_arrow(const vpl::Link& link, PatternStep* before) {
    std::vector<const vpl::Step*> steps;
    collect_steps(link, steps);
    if (steps.size() != 1) return nullptr;
    const auto item = std::ranges::find(parts_.items, steps.front(), &PatternItem::step);
    return item != parts_.items.end() && !item->negated ? &pattern_->steps[item->number] : before;
  }

  void refuse_step_within(const vpl::Call& call) {
    analysis_
        .error(code::pattern_operator_conflict, call.at,
               "`.step_within` applies to a single step and cannot follow an AND group")
        .help =
        "set a timeout for the whole pattern with `.within(...)`, or move the AND to a separate stream and use that "
        "stream as a step";
  }

  void tell_of_partition(const vpl::Call& call) {
    Diagnostic& found = analysis_.warning(code::repeated_partition, call.name.at,
                                          "`.partition_by` is specified twice: events are partitioned by "
                                          "all the keys");
    found.labels.push_back({.at = *partition_at_, .message = "first specified here"});
    found.help = "combine the keys: `.partition_by(a, b)`";
  }

  void bind_mode(const vpl::Call& call) {
    const std::string& name = call.name.text;
    if (name == "each" || name == "longest" || name == "subsets") mode_at_ = call.at;
    if (name == "trend_aggregate") counts_trends_ = true;
    if (name == "trend_aggregate" || name == "forecast" || name == "selection") needs_constant_limit_ = name;
    if (name == "each") pattern_->mode = catalog::EmissionMode::each;
    if (name == "longest") pattern_->mode = catalog::EmissionMode::longest;
    if (name == "subsets") pattern_->mode = catalog::EmissionMode::subsets;
    if (name == "strict") pattern_->policy = catalog::RunPolicy::strict;
    if (name == "stnm") pattern_->policy = catalog::RunPolicy::next_single;
    if (name == "stam") pattern_->policy = catalog::RunPolicy::next_overlapping;
    if (name == "selection" && call.arguments.size() == 1 && call.arguments[0].value) bind_selection(call);
    if (name == "skip" && call.arguments.size() == 1 && call.arguments[0].value) bind_skip(*call.arguments[0].value);
  }

  void bind_skip(const vpl::Expression& value) {
    const auto* call = std::get_if<vpl::CallExpression>(&value.node);
    const std::string* strategy = bare_name(call == nullptr ? value : *call->callee);
    const std::string text = strategy == nullptr ? std::string() : *strategy;
    skip_to_ = nullptr;  // of an earlier `.skip`
    if (call == nullptr && text == "past_last") {
      pattern_->after_match = catalog::AfterMatch::past_last;
    } else if (call == nullptr && text == "to_next") {
      pattern_->after_match = catalog::AfterMatch::to_next;
    } else if (call == nullptr && text == "none") {
      pattern_->after_match = catalog::AfterMatch::none;
    } else if (text == "to_first" || text == "to_last") {
      skip_to_ = &value;
      skips_to_last_ = text == "to_last";
    } else {
      analysis_
          .error(code::operator_argument, value.at,
                 "invalid `.skip` strategy: expected `none`, `past_last`, `to_next`, `to_first(step)` or "
                 "`to_last(step)`")
          .help =
          "after a match, `past_last` discards overlapping partial matches, `to_next` those with the same first event, "
          "and `to_first(b)` those "
          "that started before step b";
    }
  }

  /// The step of `.skip(to_first(b))`, by its alias or by its type.
  void find_skip_step() {
    if (skip_to_ == nullptr) return;
    const auto* call = std::get_if<vpl::CallExpression>(&skip_to_->node);
    const bool has_one = call != nullptr && call->arguments.size() == 1 && call->arguments[0].value;
    const std::string* name = has_one ? bare_name(*call->arguments[0].value) : nullptr;
    const auto found = name == nullptr ? names_.end() : names_.find(*name);
    if (found != names_.end() && found->second.step) {
      pattern_->after_match = catalog::after_match({.step = *found->second.step, .last = skips_to_last_});
      return;
    }
    std::string steps;
    for (const PatternStep& step : pattern_->steps) {
      if (step.alias.empty() && !step.is_named_by_type) continue;
      steps += fmt::format("{}`{}`", steps.empty() ? "" : ", ", step.alias.empty() ? step.type : step.alias);
    }
    const std::string_view strategy = skips_to_last_ ? "to_last" : "to_first";
    analysis_
        .error(code::operator_argument, skip_to_->at,
               name == nullptr ? fmt::format("invalid argument of `{}`: expected a step alias", strategy)
                               : fmt::format("the pattern has no step `{}`", *name))
        .help = steps.empty() ? fmt::format("add an alias to the step, `{} as x`, and write `{}(x)`",
                                            pattern_->steps.front().type, strategy)
                              : "available steps: " + steps;
  }

  void bind_selection(const vpl::Call& call) {
    const std::string* strategy = bare_name(*call.arguments[0].value);
    if (strategy != nullptr && *strategy == "any") {
      pattern_->selection = catalog::MatchSelection::any;
    } else if (strategy != nullptr && *strategy == "last") {
      pattern_->selection = catalog::MatchSelection::last;
    } else if (strategy != nullptr && *strategy == "max") {
      pattern_->selection = catalog::MatchSelection::max;
    } else {
      analysis_.error(code::operator_argument, call.arguments[0].value->at,
                      "invalid `.selection` strategy: expected `any`, `last` or `max`");
    }
    selection_at_ = call.at;
  }

  /// `.not(X where p)`: ends runs; with the type and condition of the last step it says that this step stays away.
  void bind_not(const vpl::Call& call) {
    if (call.arguments.empty() || !call.arguments[0].value) return;
    const vpl::Argument& argument = call.arguments[0];
    const std::string* type = bare_name(*argument.value);
    if (type == nullptr) return;
    const auto number = static_cast<std::uint32_t>(pattern_->negations.size());
    const PatternItem* last = nullptr;
    PatternPart* whole = pattern_->alternatives.size() == 1 ? &pattern_->alternatives.front() : nullptr;
    PatternPart* end = whole != nullptr && catalog::is_succession(*whole) ? &whole->parts.back() : whole;  // with the last step
    if (end != nullptr && end->kind == PatternPart::Kind::sequence && (end != whole || end->steps.size() > 1) && !parts_.items.empty()) last = &parts_.items.back();
    const bool is_last = last != nullptr && !last->negated && end->steps.back() == last->number &&
                         pattern_->steps.size() == last->number + 1 && pattern_->steps.back().type == *type &&
                         same_conditions(last->step->filter, argument.filter);
    if (!is_last) {
      nots_.push_back({.argument = &argument, .number = number});
      pattern_->negations.push_back({.type = *type, .alias = {}, .condition = {}});
      pattern_->cancels.push_back(number);
      return;
    }
    if (last->step->alias) parts_.absent.push_back(last->step->alias->text);
    pattern_->steps.pop_back();
    parts_.items.pop_back();
    end->steps.pop_back();
    std::erase_if(end->gaps, [&](const PatternPart::Gap& gap) { return gap.after >= end->steps.size(); });
    nots_.push_back({.argument = &argument, .number = number});
    pattern_->negations.push_back({.type = *type, .alias = {}, .condition = {}});
    if (end == whole) {
      whole->gaps.push_back({.after = static_cast<std::uint32_t>(whole->steps.size()) - 1, .negation = number});
    } else {
      whole->absent.push_back(number);
      if (end->steps.empty()) whole->parts.pop_back();
      const auto is_behind_last = [&](const PatternPart::Gap& gap) { return gap.after + 1 >= whole->parts.size(); };
      std::erase_if(whole->gaps, is_behind_last);
    }
    absence_at_ = call.at;
    absence_type_ = *type;
  }

  // ---- Names and conditions ----

  /// False if there are more than can be matched.
  bool finish_steps() {
    if (pattern_->steps.size() + pattern_->negations.size() > items_max) {
      analysis_
          .error(code::pattern_structure, pattern_->at,
                 fmt::format("pattern has too many steps and negations: the maximum is {}, found {}", items_max,
                             pattern_->steps.size() + pattern_->negations.size()))
          .help = "split the pattern across several streams";
      return false;
    }
    if ((declared_limit_ != nullptr || stream_limit_ != nullptr) && !pattern_->within) pattern_->within = UINT64_MAX;
    if (absence_at_ && !pattern_->within) {
      analysis_
          .error(code::negation_without_bound, *absence_at_,
                 fmt::format("cannot detect the absence of `{}` because the pattern has no timeout", absence_type_))
          .help = remedy::absence_bound;
    }
    if (selection_at_) check_selection(analysis_, *pattern_, *selection_at_);
    name_steps();
    find_skip_step();
    for (auto& [name, alias] : names_) alias.is_chosen = chooses_events();
    pattern_->mutable_variables = analysis_.bound.globals.mutable_slots();
    StepConditions conditions(analysis_, *pattern_, names_);
    for (const PatternItem& item : parts_.items) {
      if (item.leads) {
        conditions.bind_silence(*item.step, item.number, first_behind(item.number));
      } else if (item.negated) {
        conditions.bind_negation(*item.step, item.number, steps_before(item));
      } else {
        conditions.bind_step(*item.step, item.number, item.number == 0 ? first_filters_ : std::vector<const vpl::Call*>());
      }
    }
    for (const Not& each : nots_) conditions.bind_not(*each.argument, each.number);
    for (const PatternPart& alternative : pattern_->alternatives) {
      if (!parts_.is_sound()) break;
      if (catalog::is_succession(alternative)) check_succession(analysis_, *pattern_, mode_at_);
      catalog::for_each_silence(*pattern_, alternative, [&](std::uint32_t step) {
        const auto item = std::ranges::find_if(parts_.items, [&](const PatternItem& each) { return each.leads && each.number == step; });
        check_silence(analysis_, *pattern_, alternative, step, item->step->at);
      });
    }
    claims_ = conditions.claims();
    check_values_of_steps();
    for (const std::string& alias : parts_.absent) names_.try_emplace(alias, Alias{.shape = {}, .is_event = false, .is_absent = true});
    add_slots_before();
    bind_computed_limit();
    if (pattern_->slots.size() > captures_max) {
      analysis_
          .error(code::pattern_structure, pattern_->at,
                 fmt::format("pattern conditions read too many fields of earlier steps: the maximum is {}, found {}",
                             captures_max, pattern_->slots.size()))
          .help = "read fewer fields, or split the pattern across several streams";
    }
    bind_partition();
    if (selection_at_) {
      std::vector<SourceSpan> steps_at;
      for (const PatternItem& item : parts_.items) {
        if (!item.negated) steps_at.push_back(item.step->type.at);
      }
      check_compared_selection(analysis_, *pattern_, *selection_at_, steps_at);
    }
    return true;
  }

  void bind_computed_limit() {
    if (declared_limit_ != nullptr && stream_limit_ != nullptr) {
      analysis_.error(code::given_twice, stream_limit_->at, "duplicate computed `.within`: the pattern has one already")
          .help = "combine both in the pattern, or use a constant here";
    } else if (const vpl::Expression* limit = stream_limit_ != nullptr ? stream_limit_ : declared_limit_;
               limit != nullptr && parts_.is_sound()) {
      bind_time_limit(analysis_, *limit, names_, needs_constant_limit_, *pattern_);
    }
  }

  [[nodiscard]] bool chooses_events() const {
    return pattern_->selection != catalog::MatchSelection::next || pattern_->mode == catalog::EmissionMode::subsets ||
           counts_trends_;
  }

  /// What a condition says of all events that a step has taken is asked of a run that takes one after the other.
  void check_values_of_steps() {
    const bool combines = pattern_->selection != catalog::MatchSelection::next;
    if (!chooses_events()) return;
    for (const PatternItem& item : parts_.items) {
      const catalog::StepCondition& condition = item.negated ? pattern_->negations[item.number].condition : pattern_->steps[item.number].condition;
      const auto is_value = [&](std::uint32_t slot) {
        return std::ranges::find(pattern_->values, pattern_->slots[slot].field, &catalog::SequenceValue::name) != pattern_->values.end();
      };
      const auto read = std::ranges::find_if(condition.slots_read, is_value);
      if (read == condition.slots_read.end()) continue;
      analysis_
          .error(code::pattern_operator_conflict, item.step->at,
                 fmt::format("`{}` in a step condition covers all events of the step, which conflicts with the event "
                             "subsets that `.{}` evaluates",
                             pattern_->slots[*read].field,
                             combines         ? "selection"
                             : counts_trends_ ? "trend_aggregate"
                                              : "subsets"))
          .help = "move the condition to a `.where(...)` after the pattern";
      return;
    }
  }

  void lint(const vpl::StreamDeclaration* stream) {
    PatternInText text{.pattern = *pattern_,
                       .claims = claims_,
                       .steps_at = std::vector<SourceSpan>(pattern_->steps.size()),
                       .negations_at = std::vector<SourceSpan>(pattern_->negations.size()),
                       .says_within = says_within_,
                       .stream = stream};
    for (const PatternItem& item : parts_.items) (item.negated ? text.negations_at : text.steps_at)[item.number] = item.step->at;
    for (const Not& each : nots_) text.negations_at[each.number] = each.argument->at;
    lint_pattern(analysis_, text);
  }

  /// The first step behind one that takes no event.
  [[nodiscard]] std::uint32_t first_behind(std::uint32_t step) const {
    while (step + 1 < pattern_->steps.size() && catalog::is_silence(pattern_->steps[step])) ++step;
    return step;
  }

  /// Steps of the text before this item, all of which it may refer to.
  std::uint32_t steps_before(const PatternItem& item) const {
    std::uint32_t before = 0;
    for (const PatternItem& each : parts_.items) {
      if (&each == &item) break;
      if (!each.negated) ++before;
    }
    return before;
  }

  void name_steps() {
    std::map<std::string, std::size_t> times;
    for (const PatternStep& step : pattern_->steps) times[step.type] += catalog::is_silence(step) ? 0U : 1U;
    for (std::uint32_t number = 0; number < pattern_->steps.size(); ++number) {
      PatternStep& step = pattern_->steps[number];
      const Shape shape = analysis_.shape_of(step.type);
      if (!step.alias.empty()) {
        names_[step.alias] = {.shape = shape,
                              .is_event = false,
                              .is_declared = true,
                              .step = number,
                              .type = step.type,
                              .repeats = step.repeats()};
      }
      step.is_named_by_type = times[step.type] == 1 && !catalog::is_silence(step);
    }
    for (std::uint32_t number = 0; number < pattern_->steps.size(); ++number) {
      const PatternStep& step = pattern_->steps[number];
      if (!step.is_named_by_type) continue;
      names_.try_emplace(step.type, Alias{.shape = analysis_.shape_of(step.type),
                                          .is_event = false,
                                          .is_declared = false,
                                          .step = number,
                                          .type = step.type,
                                          .repeats = step.repeats()});
    }
  }

  /// The first element of a step that compares its elements is compared with the event before: the steps before capture the same fields.
  void add_slots_before() {
    Captures captures{.slots = pattern_->slots};
    const auto add = [&](const PatternPart& part, const auto& self) -> void {
      for (std::size_t place = 0; place < part.steps.size(); ++place) {
        const std::vector<std::uint32_t> own = pattern_->steps[part.steps[place]].condition.own_slots;
        for (std::size_t before = place; before-- > 0 && !own.empty();) {
          for (const std::uint32_t slot : own) (void)captures.slot(part.steps[before], std::string(pattern_->slots[slot].field));
          if (pattern_->steps[part.steps[before]].min > 0) break;
        }
      }
      for (const PatternPart& each : part.parts) self(each, self);
    };
    for (const PatternPart& part : pattern_->alternatives) add(part, add);
  }

  void bind_partition() {
    if (partition_.empty()) return;
    // The key is computed for events of every step and negation, so that it cannot be a field of one step.
    std::vector<catalog::CapturedField> of_steps;
    Captures captures{.slots = of_steps};
    Scope scope;
    const Shape open;
    scope.shape = &open;
    scope.aliases = names_;
    scope.is_pattern = true;
    scope.captures = &captures;
    std::vector<catalog::ExpressionPtr> keys;
    for (const vpl::Expression* key : partition_) keys.push_back(lower(analysis_, scope, *key).expression);
    pattern_->partition = keys.size() == 1 ? keys.front() : expr::array(std::move(keys));
    if (!of_steps.empty()) {
      analysis_
          .error(code::operator_argument, partition_.front()->at,
                 "the partition key of a pattern applies to all steps and cannot refer to a "
                 "single step")
          .help = fmt::format("write `{}` without the alias; the events of every step must have this field",
                              of_steps.front().field);
    }
    const std::string* const field = partition_.size() == 1 ? bare_name(*partition_.front()) : nullptr;
    if (field != nullptr) pattern_->partition_field = *field;
  }

  // ---- Inputs ----

  void add_inputs(std::vector<BoundInput>& inputs) {
    const auto add = [&](const std::string& type, SourceSpan at) {
      if (std::ranges::find(inputs, type, &BoundInput::type) == inputs.end()) inputs.push_back({.type = type, .at = at, .filter = nullptr});
      pattern_->shares_positions =
          pattern_->shares_positions || analysis_.declarations.streams.contains(type) || analysis_.emitted_types.contains(type);
    };
    for (const PatternItem& item : parts_.items) {
      const bool is_prepared = !item.negated && !pattern_->steps[item.number].input.empty();
      add(is_prepared ? pattern_->steps[item.number].input : item.step->type.text, item.step->type.at);
      if (!is_prepared) continue;
      const auto reads_same = [&](const PatternItem& other) { return &other != &item && other.step->type.text == item.step->type.text; };
      pattern_->shares_positions = pattern_->shares_positions || std::ranges::any_of(parts_.items, reads_same);
    }
    for (const auto& each : nots_) add(pattern_->negations[each.number].type, each.argument->at);
  }

  struct Not {
    const vpl::Argument* argument = nullptr;
    std::uint32_t number = 0;
  };

  Analysis& analysis_;
  Pipeline* pipeline_;
  std::size_t errors_ = analysis_.errors;
  catalog::PatternPtr pattern_ = std::make_shared<PatternDescription>();
  PatternParts parts_{analysis_, *pattern_};
  std::vector<Not> nots_;
  PatternClaims claims_;
  std::vector<const vpl::Call*> first_filters_;
  Table<Alias> names_;
  std::vector<const vpl::Expression*> partition_;  // keys, all of which count
  std::optional<SourceSpan> partition_at_;         // of the last `.partition_by`
  bool says_within_ = false;
  const vpl::Expression *declared_limit_ = nullptr, *stream_limit_ = nullptr;  // computed ones
  std::string needs_constant_limit_;                                           // an operator of the stream
  std::optional<SourceSpan> absence_at_, selection_at_, mode_at_;
  bool counts_trends_ = false;
  const vpl::Expression* skip_to_ = nullptr;
  bool skips_to_last_ = false;
  std::string absence_type_;
};

}  // namespace

void check_pattern_steps(Analysis& analysis, const vpl::PatternDeclaration& pattern, bool is_unused) {
  PatternBinding(analysis, nullptr).check(pattern, is_unused);
}

catalog::PatternPtr bind_pattern(Analysis& analysis, const vpl::StreamDeclaration& stream, Pipeline& pipeline, std::vector<BoundInput>& inputs) {
  return PatternBinding(analysis, &pipeline).stream(stream, inputs);
}

std::set<const vpl::Call*> calls_of_pattern(const catalog::Catalog& catalog, const vpl::StreamDeclaration& stream) {
  std::set<const vpl::Call*> calls;
  for (const vpl::Call* filter : filters_of_first_step(stream)) calls.insert(filter);
  for (const vpl::Call* call : preparation_of(catalog, stream).calls) calls.insert(call);
  if (begins_with_not(stream)) {  // diagnosed, and about no match either
    for (const vpl::Call* call : calls_of_first_step(catalog, stream)) calls.insert(call);
  }
  for (const vpl::Link& link : stream.links) {
    const auto* call = std::get_if<vpl::Call>(&link);
    if (call != nullptr && is_partition(*call)) calls.insert(call);
  }
  return calls;
}

}  // namespace varpulis::sema
