// The arguments of one operator call, by the kinds of its parameters.
#include "data/text.h"
#include "sema/bind_connector.h"
#include "sema/bind_list_condition.h"
#include "sema/check_braces.h"
#include "sema/claims.h"
#include "sema/constant_value.h"
#include "sema/other_words.h"
#include "sema/pipeline.h"
#include "sema/remedies.h"
#include "sema/window_arguments.h"

namespace varpulis::sema {
namespace {

using catalog::BoundArgument;
using catalog::BoundCall;
using catalog::OperatorDescriptor;
using catalog::Parameter;
using catalog::ParameterKind;

std::string_view wanted(ParameterKind kind) {
  switch (kind) {
    case ParameterKind::constant: return "a constant";
    case ParameterKind::integer: return "a constant integer";
    case ParameterKind::number: return "a constant number";
    case ParameterKind::duration: return "a constant duration such as `30s`";
    case ParameterKind::boolean: return "`true` or `false`";
    case ParameterKind::text: return "a constant string";
    case ParameterKind::name: return "a name";
    case ParameterKind::names: return "an array of names such as `[a, b]`";
    case ParameterKind::call: return "a function call";
    case ParameterKind::lambda: return "a lambda such as `x => ...`";
    case ParameterKind::list_condition: return "a lambda such as `events => events.len() > 2`, or event types as in `A -> B`";
    case ParameterKind::branch: return "an operator chain such as `.where(...).emit(...)`";
    case ParameterKind::step: return "an event type";
    case ParameterKind::connector: return "a connector name";
    case ParameterKind::expression:
    case ParameterKind::condition:
    case ParameterKind::aggregate: break;
  }
  return "an expression";
}

bool fits(ParameterKind kind, const data::Value& value) {
  switch (kind) {
    case ParameterKind::constant: return !value.is_absent();
    case ParameterKind::integer: return value.kind() == data::Kind::integer;
    case ParameterKind::number: return value.is_number();
    case ParameterKind::duration: return value.kind() == data::Kind::duration;
    case ParameterKind::boolean: return value.kind() == data::Kind::boolean;
    default: return value.kind() == data::Kind::text;
  }
}

class ArgumentBinding {
 public:
  ArgumentBinding(Analysis& analysis, Pipeline& pipeline, const OperatorDescriptor& descriptor, const vpl::Call& call,
                  BoundCall& bound)
      : analysis_(analysis), pipeline_(pipeline), descriptor_(descriptor), call_(call), bound_(bound) {
    pipeline.scope.shape = &pipeline.shape;
  }

  bool run() {
    const std::size_t errors = analysis_.errors;
    pipeline_.argument_types.clear();
    is_lookup_ = is_lookup();
    pipeline_.scope.absent_field = is_lookup_ ? code::emits_own_name : code::unknown_field;
    // What is for a connector may stand before its name.
    for (const vpl::Argument& argument : call_.arguments) {
      if (names_connector(argument)) place(argument);
    }
    for (const vpl::Argument& argument : call_.arguments) {
      if (!names_connector(argument) && !is_direction(argument)) place(argument);
    }
    for (const Parameter& parameter : descriptor_.parameters) {
      if (!parameter.required || given_.contains(parameter.name) || has_word_with_colon_) continue;
      Diagnostic& found = analysis_.error(code::operator_argument, call_.at,
                                          fmt::format("missing argument: `.{}` requires {} for `{}`", call_.name.text,
                                                      wanted(parameter.kind), parameter.name));
      found.help = fmt::format("for example: {}", descriptor_.example);
    }
    if (sink_connector_ != nullptr) bind_sink();
    if (descriptor_.name == "window") add_window_context(analysis_, pipeline_, call_, bound_);
    pipeline_.scope.absent_field = {};
    return analysis_.errors == errors;
  }

 private:
  /// `.emit` with nothing but bare names and strings: a name that is no field comes out as its own text.
  [[nodiscard]] bool is_lookup() const {
    return descriptor_.traits.emits && std::ranges::all_of(call_.arguments, [](const vpl::Argument& argument) {
             return argument.value &&
                    (bare_name(*argument.value) != nullptr || text_literal(*argument.value) != nullptr);
           });
  }

  [[nodiscard]] bool names_connector(const vpl::Argument& argument) const {
    const auto is_meant = [&](const Parameter& parameter) { return parameter.kind == ParameterKind::connector && argument.name->text == parameter.name; };
    return argument.name && std::ranges::any_of(descriptor_.parameters, is_meant);
  }

  /// `.to(Bus)`, `.alert(to: Bus)`: rows go there. Operators that ask a connector take it without a name.
  [[nodiscard]] bool is_written_to(const Parameter& connector) const { return descriptor_.traits.outputs_final || connector.named; }

  /// `.order_by(ms, desc)` is `.order_by(ms desc)`, unless events are known to have a field `desc`.
  bool is_direction(const vpl::Argument& argument) {
    const bool sorts = descriptor_.name == "order_by" ||
                       (descriptor_.name == "top" && !bound_.arguments.empty() && bound_.arguments.back().name == "by");
    const std::string* const bare = argument.value && !argument.name && sorts ? bare_name(*argument.value) : nullptr;
    if (bare == nullptr || (*bare != "desc" && *bare != "asc") || bound_.arguments.empty() || pipeline_.shape.find(*bare) != nullptr) return false;
    BoundArgument& key = bound_.arguments.back();
    key.descending = *bare == "desc";
    key.names = {*bare};
    return true;
  }

  /// In `.alert(to: Bus, key: "id")`, `key` is the record key if the connector type has one.
  [[nodiscard]] bool is_record_key(const vpl::Argument& argument) const {
    if (argument.name->text != "key" || sink_connector_ == nullptr || sink_connector_->descriptor == nullptr)
      return false;
    return std::ranges::any_of(sink_connector_->descriptor->parameters,
                               [](const auto& each) { return each.name == "key" && each.in_to; });
  }

  void place(const vpl::Argument& argument) {
    if (argument.name) {
      const auto parameter = std::ranges::find(descriptor_.parameters, argument.name->text, &Parameter::name);
      if (parameter != descriptor_.parameters.end() && !is_record_key(argument)) {
        if (!given_.insert(parameter->name).second && !parameter->repeated) {
          analysis_
              .error(code::given_twice, argument.name->at,
                     fmt::format("argument `{}` is specified twice", parameter->name))
              .help = "remove one of the two";
        }
        bind(*parameter, argument, std::string(parameter->name));
      } else if (descriptor_.traits.open_arguments) {
        open(argument, argument.name->text);
      } else if (sink_connector_ != nullptr) {
        sink_arguments_.push_back(&argument);
      } else {
        unknown_parameter(argument);
      }
      return;
    }
    const Parameter* parameter = next_positional();
    if (parameter != nullptr) {
      given_.insert(parameter->name);
      bind(*parameter, argument, std::string(parameter->name));
      return;
    }
    if (descriptor_.traits.open_arguments) {
      const std::string* bare = argument.value ? bare_name(*argument.value) : nullptr;
      if (bare != nullptr && descriptor_.traits.open_kind == ParameterKind::expression) {
        open(argument, *bare);
        return;
      }
      unnamed(argument);
      return;
    }
    const std::size_t most = descriptor_.parameters.size();
    Diagnostic& found =
        analysis_.error(code::operator_argument, argument.at,
                        most == 0 ? fmt::format("unexpected argument: `.{}` takes no arguments", call_.name.text)
                                  : fmt::format("too many arguments for `.{}`", call_.name.text));
    const bool takes_one_condition = most == 1 && descriptor_.parameters.front().kind == ParameterKind::condition;
    found.help = takes_one_condition ? "numbers cannot contain commas: write one thousand as `1000` and a decimal as "
                                       "`90.5`; combine conditions with `and` or `or`"
                                     : fmt::format("for example: {}", descriptor_.example);
    look_at(argument);
  }

  const Parameter* next_positional() {
    while (positional_ < descriptor_.parameters.size()) {
      const Parameter& parameter = descriptor_.parameters[positional_];
      if (parameter.named || (given_.contains(parameter.name) && !parameter.repeated)) {
        ++positional_;
        continue;
      }
      if (!parameter.repeated) ++positional_;
      return &parameter;
    }
    return nullptr;
  }

  void unnamed(const vpl::Argument& argument) {
    const bool is_aggregate = descriptor_.traits.open_kind == ParameterKind::aggregate;
    Diagnostic& found = analysis_.error(code::operator_argument, argument.at,
                                        fmt::format("missing name for this argument of `.{}`", call_.name.text));
    found.label = "missing field name";
    const std::string* bare = argument.value ? bare_name(*argument.value) : nullptr;
    found.help = is_aggregate && bare != nullptr ? fmt::format("write `{0}: last({0})`", *bare)
                                                 : std::string("write `name: ...`");
    if (!is_aggregate) look_at(argument);
  }

  void unknown_parameter(const vpl::Argument& argument) {
    std::vector<std::string> names;
    for (const Parameter& parameter : descriptor_.parameters) names.emplace_back(parameter.name);
    const std::string_view which = descriptor_.name == "concurrent" ? code::concurrent_misuse : code::unknown_parameter;
    Diagnostic& found = analysis_.error(
        which, argument.name->at, fmt::format("`.{}` has no parameter `{}`", call_.name.text, argument.name->text));
    // `.where(concept:name == "x")` reads like an argument `concept`, but for the missing blank.
    if (argument.value && argument.name->at.end + 1 == argument.value->at.begin && !descriptor_.parameters.empty() &&
        descriptor_.parameters.front().kind == catalog::ParameterKind::condition) {
      found.help = fmt::format("if `{0}:...` is the name of a field, write it in backticks: `` `{0}:...` ``", argument.name->text);
      has_word_with_colon_ = true;
      return;
    }
    if (const std::string_view meant = argument_meant(descriptor_.name, argument.name->text); !meant.empty()) {
      found.help = meant;
      // The time that was given goes into the right spelling.
      const auto* const time = argument.value ? std::get_if<vpl::DurationLiteral>(&argument.value->node) : nullptr;
      if (const std::size_t gap = found.help.find(": ..."); time != nullptr && gap != std::string::npos) found.help.replace(gap + 2, 3, time->text);
    } else {
      suggest_word(found, argument.name->at, argument.name->text, names,
                   names.empty() ? std::string("remove the argument; this operator has no parameters")
                                 : fmt::format("valid parameters: {}", fmt::join(names, ", ")));
    }
    look_at(argument);
  }

  void look_at(const vpl::Argument& argument) {
    if (argument.value && !std::holds_alternative<vpl::Lambda>(argument.value->node) &&
        bare_name(*argument.value) == nullptr) {
      (void)lower(analysis_, pipeline_.scope, *argument.value);
    }
  }

  void open(const vpl::Argument& argument, const std::string& name) {
    if (descriptor_.traits.emits && name == "context") return;  // the target context of what is emitted, not a field
    const bool makes_field = descriptor_.traits.open_kind == ParameterKind::expression;
    if (makes_field && names_.contains(name)) {
      Diagnostic& found = analysis_.warning(
          code::repeated_field, argument.name ? argument.name->at : argument.at,
          fmt::format("field `{}` is specified twice; the later value replaces the earlier one", name));
      found.help = "rename or delete one of them";
    }
    if (makes_field && argument.value) check_braces(analysis_, pipeline_.scope, *argument.value);
    bind(Parameter{.name = name, .kind = descriptor_.traits.open_kind}, argument, name);
  }

  void bind(const Parameter& parameter, const vpl::Argument& argument, std::string name) {
    BoundArgument result;
    result.name = std::move(name);
    result.at = argument.value ? argument.value->at : argument.at;
    if (!argument.branch.empty() || !argument.value) {
      if (parameter.kind == ParameterKind::branch) {
        bind_branch(argument, result);
      } else {
        mismatch(parameter, argument);
      }
    } else if (bind_value(parameter, argument, *argument.value, result)) {
      result.descending = argument.order == vpl::SortOrder::descending;
    }
    names_.insert(result.name);
    bound_.arguments.push_back(std::move(result));
  }

  /// `constant`: the value that the argument has instead, where it is constant.
  void mismatch(const Parameter& parameter, const vpl::Argument& argument, const data::Value& constant = {}) {
    const bool is_duration = parameter.kind == ParameterKind::duration;
    const bool is_known = !constant.is_missing();
    const std::string_view which = is_duration && is_known                    ? code::not_a_duration
                                   : is_constant(parameter.kind) && !is_known ? code::not_constant
                                                                              : code::operator_argument;
    const SourceSpan at = argument.value ? argument.value->at : argument.at;
    Diagnostic& found = analysis_.error(which, at,
                                        fmt::format("invalid argument: `{}` of `.{}` must be {}", parameter.name,
                                                    call_.name.text, wanted(parameter.kind)));
    const std::string* bare = argument.value ? bare_name(*argument.value) : nullptr;
    if (parameter.kind == ParameterKind::text && bare != nullptr && !is_known) {
      found.label = "missing quotes?";
      found.help = fmt::format("write \"{}\" if you meant a string", *bare);
      found.fixes.push_back({.at = at,
                             .replacement = fmt::format("\"{}\"", *bare),
                             .title = found.help,
                             .applicability = Applicability::maybe_incorrect});
    } else if (argument.value && is_constant(parameter.kind)) {
      explain_constant(analysis_, *argument.value, constant, is_duration, found);
    } else if (parameter.kind == ParameterKind::connector) {
      found.help =
          R"(declare a connector, such as `connector C = file(path: "data.jsonl")`, and pass its name without quotes)";
    }
  }

  static bool is_constant(ParameterKind kind) {
    return kind == ParameterKind::constant || kind == ParameterKind::integer ||
           kind == ParameterKind::number || kind == ParameterKind::duration ||
           kind == ParameterKind::boolean || kind == ParameterKind::text;
  }

  bool bind_value(const Parameter& parameter, const vpl::Argument& argument, const vpl::Expression& value,
                  BoundArgument& result) {
    if (const std::string* bare = bare_name(value)) result.bare_name = *bare;
    result.is_text_literal = text_literal(value) != nullptr;
    switch (parameter.kind) {
      case ParameterKind::expression:
        if (is_lookup_ && names_field(result)) {
          pipeline_.scope.absent_field = code::unknown_field;
          result.expression = typed(result.name, lower(analysis_, pipeline_.scope, value));
          pipeline_.scope.absent_field = code::emits_own_name;
          result.names.push_back(std::exchange(result.bare_name, {}));
          return true;
        }
        result.expression = typed(result.name, lower(analysis_, pipeline_.scope, value));
        return true;
      case ParameterKind::condition:
        pipeline_.scope.is_condition = true;
        result.expression = lower_condition(analysis_, pipeline_.scope, value);
        pipeline_.scope.is_condition = false;
        lint_condition(value);
        return true;
      case ParameterKind::aggregate: return bind_aggregate(value, result);
      case ParameterKind::call:
        result.expression = lower(analysis_, pipeline_.scope, value).expression;
        if (std::holds_alternative<vpl::CallExpression>(value.node)) return true;
        break;
      case ParameterKind::constant:
      case ParameterKind::integer:
      case ParameterKind::number:
      case ParameterKind::duration:
      case ParameterKind::boolean:
      case ParameterKind::text:
        // f"..." is computed for each event where the operator shows the text to people.
        if (parameter.name == "message" && std::holds_alternative<vpl::FormattedText>(value.node)) {
          result.expression = lower(analysis_, pipeline_.scope, value).expression;
          return true;
        }
        result.constant = constant_value(analysis_, value);
        if (!bind_calendar_unit(analysis_, parameter, value, result)) return false;
        if (!result.constant.is_missing() && fits(parameter.kind, result.constant)) {
          if (parameter.names_file && !place_file(parameter, value.at, result.constant)) return false;
          result.expression = expr::literal(result.constant);
          if (parameter.name == "webhook") bind_webhook(analysis_, result);
          return true;
        }
        if (result.constant.is_missing() && result.bare_name.empty()) (void)lower(analysis_, pipeline_.scope, value);
        mismatch(parameter, argument, result.constant);
        return false;
      case ParameterKind::name:
        if (const std::string* text = text_literal(value)) result.bare_name = *text;
        if (const auto* call = std::get_if<vpl::CallExpression>(&value.node); call != nullptr && descriptor_.name == "skip") {
          if (const std::string* name = bare_name(*call->callee)) result.bare_name = *name;
        }
        if (!result.bare_name.empty()) return true;
        break;
      case ParameterKind::names: return bind_names(parameter, argument, value, result);
      case ParameterKind::step:
        if (result.bare_name.empty()) break;
        if (argument.filter) bind_step_filter(argument, result);
        return true;
      case ParameterKind::connector:
        if (const auto* made = std::get_if<vpl::CallExpression>(&value.node); made != nullptr && !is_written_to(parameter)) {
          result.lookup = bind_lookup(analysis_, *made, value.at);
          if (result.lookup != nullptr) result.bare_name = fmt::format("{}(\"{}\")", result.lookup->settings.type, result.lookup->settings.connector);
          return true;
        }
        if (result.bare_name.empty()) break;
        bind_connector(value.at, result, is_written_to(parameter));
        return true;
      case ParameterKind::list_condition: return bind_list_condition(analysis_, pipeline_, value, result);
      case ParameterKind::lambda: break;  // only of functions
      case ParameterKind::branch: break;
    }
    mismatch(parameter, argument);
    return false;
  }

  /// The path at which a program opens the file that may not use every one. False after telling that it may not use this one.
  bool place_file(const Parameter& parameter, SourceSpan at, data::Value& path) {
    const catalog::FilePlace& place = analysis_.options.outside.file;
    if (!place) return true;
    const Result<std::string> placed = place(path.as_text());
    if (placed) path = data::Value::text(*placed);
    else analysis_.error(code::file_not_allowed, at, fmt::format("`{}` of `.{}` does not name a file that this program may use", parameter.name, call_.name.text)).help = placed.error().message();
    return placed.ok();
  }

  /// Whether a bare name in `.emit` is sure to be a field, and no text: it is given out under its own name, or is a field elsewhere too.
  [[nodiscard]] bool names_field(const BoundArgument& argument) const {
    const std::string& name = argument.bare_name;
    if (name.empty() || name == "timestamp" || variable_meant(analysis_, pipeline_.scope, name)) return false;
    return name == argument.name || pipeline_.shape.find(name) != nullptr || analysis_.field_names.contains(name);
  }

  void lint_condition(const vpl::Expression& condition) {
    // `false` switches a stream off; check_pipeline tells what nothing reaches then.
    if (std::holds_alternative<vpl::BoolLiteral>(condition.node)) return;
    Claims claims;
    add_claims(analysis_, pipeline_.scope, condition, claims);
    lint_claims(analysis_, claims, "no event passes");
  }

  catalog::ExpressionPtr typed(const std::string& name, Typed value) {
    pipeline_.argument_types[name] = value.type;
    return std::move(value.expression);
  }

  bool bind_aggregate(const vpl::Expression& value, BoundArgument& result) {
    Scope& scope = pipeline_.scope;
    const std::size_t first = aggregates_.size();
    scope.aggregates = &aggregates_;
    scope.earlier_aliases = &names_;
    result.expression = typed(result.name, lower(analysis_, scope, value));
    scope.aggregates = nullptr;
    scope.earlier_aliases = nullptr;
    for (std::size_t i = first; i < aggregates_.size(); ++i) result.aggregates.push_back(aggregates_[i]);
    bind_window_bounds(analysis_, pipeline_, value.at, result);
    return true;
  }

  bool bind_names(const Parameter& parameter, const vpl::Argument& argument, const vpl::Expression& value,
                  BoundArgument& result) {
    const auto add = [&](const vpl::Expression& element) {
      const std::string* name = bare_name(element);
      if (name == nullptr) name = text_literal(element);
      if (name != nullptr) result.names.push_back(*name);
      return name != nullptr;
    };
    const auto* list = std::get_if<vpl::ArrayLiteral>(&value.node);
    const bool all = list == nullptr ? add(value) : std::ranges::all_of(list->elements, add);
    if (!all) mismatch(parameter, argument);
    return all;
  }

  void bind_step_filter(const vpl::Argument& argument, BoundArgument& result) {
    Scope scope = pipeline_.scope;
    const Shape shape = analysis_.shape_of(result.bare_name);
    scope.shape = &shape;
    scope.absent_field = code::unknown_field;
    result.expression = lower_condition(analysis_, scope, *argument.filter);
  }

  void bind_connector(SourceSpan at, BoundArgument& result, bool is_written_to) {
    const ConnectorSymbol* symbol = find_connector(analysis_, result.bare_name, at);
    if (symbol == nullptr) {
      if (!is_written_to) explain_lookup(result.bare_name);
      return;
    }
    if (is_written_to) {
      sink_connector_ = symbol;
      sink_argument_ = bound_.arguments.size();
    } else {
      result.lookup = bind_lookup(analysis_, *symbol, at);
    }
  }

  /// `.enrich(Customer, key: card)`: perhaps events of that type are meant, and those are joined.
  void explain_lookup(const std::string& name) {
    Diagnostic& found = analysis_.diagnostics.all().back();
    if (!found.fixes.empty()) return;  // a connector is called nearly so
    const auto stream = analysis_.declarations.streams.find(pipeline_.stream);
    const auto* source = stream == analysis_.declarations.streams.end() ? nullptr : std::get_if<vpl::EventSource>(&stream->second->source.node);
    const auto key = std::ranges::find_if(call_.arguments, [](const vpl::Argument& each) { return each.name && each.name->text == "key"; });
    const std::string* const field = key == call_.arguments.end() || !key->value ? nullptr : bare_name(*key->value);
    const std::string event = source != nullptr ? source->step.type.text : "A";
    found.help = fmt::format(
        "to combine events, use a join: stream {0} = join({1}, {2}) .on({1}.{3} == {2}.{3}) .window(...), with {4}",
        pipeline_.stream, event, name, field != nullptr ? *field : "key", remedy::join_window);
    const bool is_type = analysis_.declarations.events.contains(name) || analysis_.declarations.streams.contains(name);
    found.help += fmt::format("\nto look up rows in a file: .enrich(file(\"{}.csv\"), ...)", name);
    if (!is_type)
      found.help += fmt::format("\nto query a service, declare a connector: connector {} = http(url: \"...\")", name);
  }

  void bind_sink() {
    for (const vpl::Argument* argument : sink_arguments_) {
      if (!argument->value || !is_computed(*argument)) continue;
      BoundArgument computed{.name = argument->name->text, .at = argument->value->at};
      pipeline_.scope.absent_field = {};  // a name that is no field stands for itself
      computed.expression = lower(analysis_, pipeline_.scope, *argument->value).expression;
      if (const std::string* bare = bare_name(*argument->value)) computed.bare_name = *bare;
      bound_.arguments.push_back(std::move(computed));
    }
    bound_.arguments[sink_argument_].sink =
        sema::bind_sink(analysis_, *sink_connector_, pipeline_.stream, bound_.arguments[sink_argument_].at, sink_arguments_, !descriptor_.traits.outputs_final);
    // The constant of a connector argument is whether the sink has fixed columns.
    const BoundSink& sink = analysis_.bound.sinks.back();
    const auto is_csv = [](const auto& given) {
      return given.first == "format" && given.second.kind() == data::Kind::text && given.second.as_text() == "csv";
    };
    bound_.arguments[sink_argument_].constant =
        data::Value::boolean(sink.type == "database" || std::ranges::any_of(sink.parameters, is_csv));
    if (sink.for_alerts) bound_.arguments[sink_argument_].names = {sink.type};
  }

  void bind_branch(const vpl::Argument& argument, BoundArgument& result) {
    Pipeline branch = pipeline_;
    branch.scope.shape = &branch.shape;
    std::vector<const vpl::Call*> calls;
    for (const vpl::Call& call : argument.branch) calls.push_back(&call);
    result.branch = bind_operators(analysis_, branch, calls);
    pipeline_.scope.absent_field = code::unknown_field;
  }

  Analysis& analysis_;
  Pipeline& pipeline_;
  const OperatorDescriptor& descriptor_;
  const vpl::Call& call_;
  BoundCall& bound_;
  std::set<std::string_view> given_;
  catalog::FieldUse::Names names_;    // of the arguments that bind() has added
  bool has_word_with_colon_ = false;  // told already: the argument that lacks is in it
  std::size_t positional_ = 0;
  bool is_lookup_ = false;
  std::vector<catalog::BoundAggregate> aggregates_;
  const ConnectorSymbol* sink_connector_ = nullptr;
  std::size_t sink_argument_ = 0;
  std::vector<const vpl::Argument*> sink_arguments_;
};

}  // namespace

bool bind_arguments(Analysis& analysis, Pipeline& pipeline, const OperatorDescriptor& descriptor, const vpl::Call& call,
                    BoundCall& bound) {
  return ArgumentBinding(analysis, pipeline, descriptor, call, bound).run();
}

}  // namespace varpulis::sema
