#include "sema/pipeline.h"
#include "catalog/sql_names.h"

#include "catalog/key_fields.h"
#include "sema/bind_row_pattern.h"
#include "sema/bind_table.h"
#include "sema/check_early.h"
#include "sema/check_forecast.h"
#include "sema/claims.h"
#include "sema/constant_value.h"
#include "sema/lower_conjuncts.h"
#include "sema/other_words.h"
#include "sema/previous_value.h"
#include "sema/remedies.h"
#include "sema/window_rows.h"

namespace varpulis::sema {
namespace {

using catalog::BoundCall;
using catalog::BoundOperator;
using catalog::OperatorDescriptor;

class PipelineBinding {
 public:
  PipelineBinding(Analysis& analysis, Pipeline& pipeline)
      : analysis_(analysis), pipeline_(pipeline), partition_fields_(pipeline.pattern_keys) {}

  std::vector<BoundOperator> run(std::span<const vpl::Call* const> calls) {
    std::vector<BoundOperator> result;
    PreviousReaders readers;
    for (std::size_t i = 0; i < calls.size(); ++i) {
      const vpl::Call& call = *calls[i];
      if (call.row_pattern) {
        if (auto bound = bind_row_pattern(analysis_, pipeline_, call)) result.push_back(std::move(*bound));
        continue;
      }
      const OperatorDescriptor* descriptor = analysis_.catalog.find_operator(call.name.text);
      const std::size_t told = analysis_.diagnostics.all().size();
      if (descriptor == nullptr) {
        const bool has_keys = is_join(call.name.text) && i + 1 < calls.size() && calls[i + 1]->name.text == "on";
        unknown(call, has_keys ? calls[++i] : nullptr);
        if (analysis_.is_damaged(call)) analysis_.diagnostics.all().resize(told);
        continue;
      }
      const vpl::Call* qualifier = nullptr;
      if (i + 1 < calls.size() && qualifies(*descriptor, calls[i + 1]->name.text)) qualifier = calls[++i];
      if (is_table_clause(call)) {
        reject_table_clause(analysis_, call);
        continue;
      }
      std::vector<catalog::TableRead> outer_reads = std::exchange(analysis_.table_reads, {});
      catalog::OperatorSpecPtr spec = bind(*descriptor, call, qualifier);
      std::vector<catalog::TableRead> reads = std::exchange(analysis_.table_reads, std::move(outer_reads));
      // A `.fork` makes the lookups of its branches, with keys that need not be fields of its input.
      for (const catalog::TableRead& read : reads) analysis_.table_reads.push_back({.table = read.table});
      if (spec) {
        BoundOperator bound{.name = std::string(descriptor->name),
                            .spec = std::move(spec),
                            .at = call.at,
                            .conjuncts = std::move(conjuncts_),
                            .table_reads = std::move(reads)};
        const bool is_continued = !readers.operators.empty();
        if (readers.add(bound, std::move(previous_))) {
          if (is_continued && readers.operators.size() > 1) {  // they run as one
            std::ranges::copy(result.back().table_reads, std::back_inserter(bound.table_reads));
            result.pop_back();
          }
          bound.spec = with_previous(analysis_, readers, pipeline_.stream);
        } else {
          readers = {};
        }
        if (bound.spec != nullptr) result.push_back(std::move(bound));
      }
      if (analysis_.is_damaged(call)) analysis_.diagnostics.all().resize(told);  // the parser told what is wrong with it
      pipeline_.before.push_back(&call);
    }
    check_early_results(analysis_, calls, result);
    return result;
  }

 private:
  static bool qualifies(const OperatorDescriptor& descriptor, std::string_view name) {
    return std::ranges::find(descriptor.traits.qualifiers, name) != descriptor.traits.qualifiers.end();
  }

  static bool is_join(std::string_view name) {
    return name == "join" || name == "left_join" || name == "right_join" || name == "full_join" || name == "asof_join";
  }

  /// `Payment .join(Customer) .on(k)` as it is written here: `join(Payment, Customer) .on(k)`.
  std::string as_source(const vpl::Call& call, const vpl::Call* on) const {
    const auto stream = analysis_.declarations.streams.find(pipeline_.stream);
    const auto* source = stream == analysis_.declarations.streams.end() ? nullptr : std::get_if<vpl::EventSource>(&stream->second->source.node);
    const std::string first = source != nullptr ? source->step.type.text : "A";
    const std::string* const other = call.arguments.empty() || !call.arguments[0].value ? nullptr : bare_name(*call.arguments[0].value);
    const std::string second = other != nullptr ? *other : "B";
    const std::string& kind = call.name.text;
    if (kind == "merge") return fmt::format("write `stream {} = merge({}, {})`", pipeline_.stream, first, second);
    std::string keys = fmt::format("{}.key == {}.key", first, second);
    if (on != nullptr && on->arguments.size() == 1 && on->arguments[0].value) {
      const auto* equality = std::get_if<vpl::Binary>(&on->arguments[0].value->node);
      const auto text = [](const vpl::Expression& side) {
        const auto* field = std::get_if<vpl::Member>(&side.node);
        const std::string* const owner = field == nullptr ? nullptr : bare_name(*field->object);
        return owner == nullptr ? std::string() : fmt::format("{}.{}", *owner, field->name.text);
      };
      if (equality != nullptr && equality->op == vpl::BinaryOperator::equal) {
        const std::string left = text(*equality->left), right = text(*equality->right);
        if (!left.empty() && !right.empty()) keys = fmt::format("{} == {}", left, right);
      }
    }
    if (kind == "asof_join") {
      return fmt::format("write `stream {} = asof_join({}, {}) .on({}, before: ...)`, with the maximum age of a match",
                         pipeline_.stream, first, second, keys);
    }
    return fmt::format("write `stream {} = {}({}, {}) .on({}) .window(...)`, with {}", pipeline_.stream, kind, first, second, keys, remedy::join_window);
  }

  /// `on`: the keys behind a join that is written as an operator.
  void unknown(const vpl::Call& call, const vpl::Call* on) {
    const std::string& name = call.name.text;
    if (name == "any" || name == "all") {
      analysis_
          .error(code::misplaced_fork_result, call.name.at,
                 fmt::format("`.{}` does not directly follow `.fork(...)`", name))
          .help = "put the operator directly after `.fork(...)` to set how many branches must produce a row";
    } else {
      std::vector<std::string> candidates;
      for (const OperatorDescriptor* each : analysis_.catalog.operators()) {
        candidates.emplace_back(each->name);
        for (const std::string_view alias : each->aliases) candidates.emplace_back(alias);
      }
      std::string meant = is_join(name) || name == "merge" ? as_source(call, on) : std::string(operator_meant(name));
      Diagnostic& found =
          analysis_.error(code::unknown_operator, call.name.at, fmt::format("unknown stream operation `.{}`", name));
      found.help = std::move(meant);
      if (found.help.empty())
        suggest_word(found, call.name.at, name, candidates,
                     "run `varpulis list operators` to see the available operators");
    }
    look_at_arguments(analysis_, pipeline_, call.arguments);
    pipeline_.shape = {};
  }

  catalog::OperatorSpecPtr bind(const OperatorDescriptor& descriptor, const vpl::Call& call,
                                const vpl::Call* qualifier) {
    const std::size_t errors = analysis_.errors;
    BoundCall bound{.name = call.name.text,
                    .at = call.at,
                    .as_type = {},
                    .arguments = {},
                    .qualifier = {},
                    .qualifier_arguments = {},
                    .stream = pipeline_.stream,
                    .pattern = pipeline_.pattern,
                    .will_run = analysis_.options.purpose != Purpose::check};
    if (call.as_type) {
      bound.as_type = call.as_type->text;
      if (!descriptor.traits.allows_as_type) {
        analysis_
            .error(code::operator_argument, call.as_type->at,
                   fmt::format("`.{}` does not support `as`", call.name.text))
            .help = "remove `as`; only `.emit as T (...)` accepts an event type";
      }
    }
    previous_.clear();
    pipeline_.scope.previous = reads_previous(descriptor) ? &previous_ : nullptr;
    const bool arguments_fit = bind_arguments(analysis_, pipeline_, descriptor, call, bound);
    conjuncts_.clear();
    if (!descriptor.parameters.empty() && descriptor.parameters.front().kind == catalog::ParameterKind::condition) {
      for (const vpl::Argument& argument : call.arguments) {
        if (argument.value) add_lowered_conjuncts(analysis_, pipeline_.scope, *argument.value, conjuncts_);
      }
    }
    pipeline_.scope.previous = nullptr;
    if (descriptor.name == "partition_by" && arguments_fit) join_keys(call, bound);
    if ((descriptor.name == "limit" || descriptor.name == "first") && gives_ordered_windows(pipeline_.before)) {
      bound.arguments.push_back({.name = "of_each_window", .at = call.at});
    }
    if (!previous_.empty()) allow_first_row(bound, descriptor, previous_);
    if (qualifier != nullptr) bind_qualifier(*qualifier, bound);
    catalog::OperatorSpecPtr spec;
    if (descriptor.bind == nullptr) {
      const bool is_accepted_setting = descriptor.traits.setting && descriptor.unavailable.empty();
      const bool is_misplaced =
          descriptor.traits.needs_pattern && !pipeline_.scope.is_pattern;  // check_pipeline told so
      if (!is_accepted_setting && !is_misplaced && pipeline_.can_run) {
        Diagnostic& found =
            analysis_.not_yet(code::operator_not_run, call.name.at,
                              fmt::format("`.{}` is not supported by this version of the engine", call.name.text));
        found.help = descriptor.unavailable;
      }
    } else if (arguments_fit && analysis_.errors == errors) {
      spec = descriptor.bind(bound, analysis_.diagnostics);
    }
    if (spec != nullptr) note_claims(*spec, call);
    change_shape(descriptor, spec.get(), bound);
    return spec;
  }

  /// `.partition_by(a, b)`, also written as two calls, has the key [a, b].
  void join_keys(const vpl::Call& call, BoundCall& bound) {
    if (!partition_keys_.empty()) {
      Diagnostic& found = analysis_.warning(code::repeated_partition, call.name.at,
                                            "`.partition_by` is specified twice: events are partitioned "
                                            "by all the keys");
      found.labels.push_back({.at = partition_at_, .message = "first specified here"});
      found.help = "combine the keys: `.partition_by(a, b)`";
    }
    partition_at_ = call.name.at;
    for (const catalog::BoundArgument& argument : bound.arguments) partition_keys_.push_back(argument.expression);
    if (partition_keys_.size() == 1) return;
    bound.arguments.resize(1);
    bound.arguments.front().expression = expr::array(partition_keys_);
    bound.arguments.front().bare_name.clear();
  }

  void note_claims(const catalog::OperatorSpec& spec, const vpl::Call& call) {
    StreamClaims& claims = pipeline_.claims;
    for (const vpl::Argument& argument : call.arguments) {
      if (claims.keeps_fields && spec.condition() && argument.value) add_claims(analysis_, pipeline_.scope, *argument.value, claims.all);
    }
    claims.keeps_fields = claims.keeps_fields && spec.passes_event() && spec.fields_added().empty();
  }

  void bind_qualifier(const vpl::Call& call, BoundCall& bound) {
    bound.qualifier = call.name.text;
    for (const vpl::Argument& argument : call.arguments) {
      if (!argument.value) continue;
      const data::Value count = constant_value(analysis_, *argument.value);
      const bool is_count = count.kind() == data::Kind::integer && count.as_integer() >= 1;
      if (call.name.text != "any" || !is_count || call.arguments.size() > 1) {
        analysis_.error(code::operator_argument, argument.at,
                        fmt::format("invalid argument: `.{}` after `.fork` takes {}", call.name.text,
                                    call.name.text == "any" ? "one constant integer of at least 1" : "no arguments"));
        return;
      }
      bound.qualifier_arguments.push_back({.name = "count", .at = argument.at, .constant = count});
    }
  }

  /// What later operators see.
  void change_shape(const OperatorDescriptor& descriptor, const catalog::OperatorSpec* spec, const BoundCall& bound) {
    if (descriptor.name == "on_timeout") {
      // These events pass the operators by: only consumers of the stream see them.
      Shape& timeouts = analysis_.stream_shapes[pipeline_.stream + "#timeouts"];
      for (const catalog::BoundArgument& argument : bound.arguments) timeouts.fields[argument.name] = pipeline_.argument_types[argument.name];
      return;
    }
    const bool adds_fields =
        descriptor.name.starts_with(catalog::sql_prefix) && spec != nullptr && spec->passes_event();
    const bool makes_fields =
        descriptor.traits.open_arguments && !adds_fields &&
        (descriptor.traits.open_kind == catalog::ParameterKind::aggregate ||
         (descriptor.traits.open_kind == catalog::ParameterKind::expression && !bound.arguments.empty()));
    if (makes_fields) {
      Shape made{.closed = true, .fields = {}};
      for (const catalog::BoundArgument& argument : bound.arguments) {
        made.fields[argument.name] = pipeline_.argument_types[argument.name];
      }
      if (descriptor.traits.open_kind == catalog::ParameterKind::aggregate) {
        made.fields["_partition"] = {StaticKind::text};
        for (const std::string& field : partition_fields_) made.fields.try_emplace(field);
      }
      pipeline_.shape = std::move(made);
    } else if (spec != nullptr ? !spec->passes_event() : !descriptor.traits.setting && !descriptor.traits.emits) {
      pipeline_.shape = {};
    } else if (spec != nullptr) {
      for (std::string& field : spec->fields_added()) pipeline_.shape.fields[std::move(field)] = {};
    }
    // What makes events of other lists than windows, or gives out fields, does not know the window any more.
    if (descriptor.name == "window") in_window_ = spec != nullptr;
    else if (descriptor.name != "aggregate" && descriptor.name != "collect") in_window_ = in_window_ && spec != nullptr && spec->passes_event();
    for (const std::string_view name : {"window_start", "window_end"}) {
      std::vector<std::string>& known = pipeline_.shape.open_prefixes;
      if (in_window_ && pipeline_.shape.find(name) == nullptr && std::ranges::find(known, name) == known.end()) known.emplace_back(name);
    }
    if (descriptor.name == "forecast" && pipeline_.pattern) pipeline_.shape = forecast_event(analysis_, *pipeline_.pattern);
    if (descriptor.name == "partition_by" && !bound.arguments.empty()) partition_fields_ = catalog::fields_of_key(*bound.arguments.front().expression);
    // What has taken the rows apart, or made others, is done with the keys before it.
    if (descriptor.name == "window" || (spec != nullptr && !spec->passes_event())) partition_keys_.clear();
  }

  Analysis& analysis_;
  Pipeline& pipeline_;
  std::vector<std::string> partition_fields_;
  bool in_window_ = false;        // what comes here knows when its window began and ended
  catalog::Conjuncts conjuncts_;  // of the call just bound
  std::vector<catalog::ExpressionPtr> partition_keys_;  // that the next `.partition_by` joins
  SourceSpan partition_at_;
  std::vector<catalog::BoundArgument> previous_;  // values of the row before that it reads
};

}  // namespace

std::vector<BoundOperator> bind_operators(Analysis& analysis, Pipeline& pipeline,
                                          std::span<const vpl::Call* const> calls) {
  return PipelineBinding(analysis, pipeline).run(calls);
}

void look_at_arguments(Analysis& analysis, Pipeline& pipeline, const std::vector<vpl::Argument>& arguments) {
  pipeline.scope.shape = &pipeline.shape;
  for (const vpl::Argument& argument : arguments) {
    if (argument.value && !std::holds_alternative<vpl::Lambda>(argument.value->node))
      (void)lower(analysis, pipeline.scope, *argument.value);
    if (!argument.branch.empty()) {
      Pipeline branch = pipeline;
      branch.scope.shape = &branch.shape;
      std::vector<const vpl::Call*> calls;
      for (const vpl::Call& call : argument.branch) calls.push_back(&call);
      (void)bind_operators(analysis, branch, calls);
    }
  }
}

}  // namespace varpulis::sema
