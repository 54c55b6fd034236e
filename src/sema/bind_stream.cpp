#include "sema/bind_stream.h"

#include "catalog/carried_key.h"
#include "catalog/explained_pattern.h"
#include "catalog/key_fields.h"
#include "sema/bind_connector.h"
#include "sema/bind_correlation.h"
#include "sema/bind_file_table.h"
#include "sema/bind_pattern.h"
#include "sema/bind_table.h"
#include "sema/bind_time_limit.h"
#include "sema/bind_trend.h"
#include "sema/check_forecast.h"
#include "sema/check_join.h"
#include "sema/check_pattern.h"
#include "sema/check_pipeline.h"
#include "sema/check_skip.h"
#include "sema/check_source.h"
#include "sema/claims.h"
#include "sema/lower_conjuncts.h"
#include "sema/match_shape.h"
#include "sema/pipeline.h"
#include "sema/sql_names.h"

namespace varpulis::sema {
namespace {

class StreamBinding {
 public:
  StreamBinding(Analysis& analysis, const vpl::StreamDeclaration& stream) : analysis_(analysis), stream_(stream) {
    for (const vpl::Link& link : stream.links) {
      if (const auto* call = std::get_if<vpl::Call>(&link)) calls_.push_back(call);
    }
    pipeline_.stream = stream.name.text;
    bound_.name = stream.name.text;
    bound_.at = stream.name.at;
  }

  void run() {
    if (runs()) bound_.version = analysis_.rule_hashes.version_of(stream_.name.text);
    check_types(analysis_, reads_of(analysis_.declarations, stream_));
    pipeline_.scope.is_pattern = is_pattern_stream(analysis_.declarations, stream_);
    check_arrows();
    analysis_.table_reads.clear();
    const TableClauses clauses = stream_.is_table ? take_table_clauses(analysis_, calls_) : TableClauses();
    if (pipeline_.scope.is_pattern) {
      bind_pattern_source();
    } else {
      std::visit([&](const auto& source) { this->bind_source(source); }, stream_.source.node);
    }
    // The first operator is a pattern or a join, and makes the lookups of the source.
    if (!bound_.operators.empty()) bound_.operators.front().table_reads = analysis_.table_reads;
    if (bound_.operators.size() > 1) bound_.operators.back().table_reads = analysis_.table_reads;
    const bool is_over_table = aggregates_table(analysis_.declarations, stream_);
    check_pipeline(analysis_, {.stream = stream_,
                               .calls = calls_,
                               .is_pattern = pipeline_.scope.is_pattern,
                               .is_join = is_join_,
                               .is_over_table = is_over_table});
    if (pipeline_.scope.is_pattern) {
      std::erase_if(calls_, [&, read = calls_of_pattern(analysis_.catalog, stream_)](const vpl::Call* call) {
        return read.contains(call) || computed_limit_of(analysis_, *call) != nullptr;
      });
    }
    if (has_trends_) {
      std::erase_if(calls_, [](const vpl::Call* call) { return is_of_trend(*call); });
      pipeline_.scope.is_pattern = false;
    }
    if (is_join_) std::erase_if(calls_, [](const vpl::Call* call) { return is_join_setting(*call); });
    std::vector<catalog::BoundOperator> operators = stream_.is_sql ? bind_sql_operators(analysis_, pipeline_, calls_)
                                                                   : bind_operators(analysis_, pipeline_, calls_);
    std::ranges::move(operators, std::back_inserter(bound_.operators));
    if (is_over_table) bind_table_aggregate(analysis_, bound_);
    if (stream_.is_table) bind_table(analysis_, pipeline_, clauses, bound_);
    bind_correlations(analysis_, bound_);
    check_skip(analysis_, stream_, bound_);
    decide_outputs();
    for (const auto& [name, type] : std::exchange(analysis_.stream_shapes[stream_.name.text + "#timeouts"], Shape()).fields) {
      const auto [known, is_new] = pipeline_.shape.fields.try_emplace(name, type);
      if (!is_new && known->second.kind != type.kind) known->second = {};
    }
    analysis_.stream_shapes[stream_.name.text] = std::move(pipeline_.shape);
    analysis_.stream_claims[stream_.name.text] = std::move(pipeline_.claims);
    for (const std::string& field : std::exchange(analysis_.input_durations, {})) {
      for (const BoundInput& input : bound_.inputs) analysis_.bound.duration_fields[input.type].insert(field);
    }
    if (pipeline_.can_run) analysis_.bound.streams.push_back(std::move(bound_));
  }

 private:
  /// What an editor shows at each key never does, and needs no fingerprints.
  [[nodiscard]] bool runs() const { return analysis_.options.notes == nullptr; }

  void bind_source(const vpl::EventSource& source) {
    const vpl::Step& step = source.step;
    if (source.from) bind_from(analysis_, step.type.text, *source.from);
    // `stream T = T.from(...)` reads events of type T, not itself.
    const auto event = analysis_.declarations.events.find(step.type.text);
    const bool reads_input = source.from.has_value() && step.type.text == stream_.name.text;
    Shape shape = analysis_.shape_of(step.type.text);
    if (reads_input) shape = event == analysis_.declarations.events.end() ? Shape{} : event->second.shape;
    pipeline_.shape = std::move(shape);
    pipeline_.scope.shape = &pipeline_.shape;
    name_source(step.type.text, false);
    name_source(stream_.name.text, false);
    if (step.alias) name_source(step.alias->text, true);
    BoundInput input{.type = step.type.text, .at = step.type.at, .filter = nullptr};
    if (step.filter) input.filter = filter(*step.filter, step.type.text);
    if (step.filter) add_lowered_conjuncts(analysis_, pipeline_.scope, *step.filter, input.conjuncts);
    bound_.inputs.push_back(std::move(input));
  }

  void bind_source(const vpl::CompositeSource& source) {
    if (source.kind.text == "merge") {
      bind_merge(source);
    } else {
      is_join_ = true;
      if (auto join = bind_join(analysis_, stream_, source, pipeline_, bound_.inputs)) bound_.operators.push_back(std::move(*join));
    }
  }

  void bind_source(const vpl::SequenceSource&) {}  // a pattern
  void bind_source(const vpl::FileSource&) {}      // see bind_file_table()

  void bind_source(const vpl::TimerSource& source) {
    bound_.timer = check_timer(analysis_, source);
    bound_.inputs.push_back({.type = fmt::format("Timer_{}", stream_.name.text), .at = source.keyword.at, .filter = nullptr});
    pipeline_.shape = {.closed = true, .fields = {{"timestamp", {StaticKind::integer}}}};
    pipeline_.scope.shape = &pipeline_.shape;
  }

  void bind_merge(const vpl::CompositeSource& source) {
    bound_.is_merge = true;
    Shape all{.closed = true, .fields = {}};
    for (const vpl::SourceItem& item : source.items) {
      const Shape shape = analysis_.shape_of(item.type.text);
      all.closed = all.closed && shape.closed;
      for (const auto& [name, type] : shape.fields) {
        const auto [known, is_new] = all.fields.try_emplace(name, type);
        if (!is_new && known->second.kind != type.kind) known->second = {};
      }
      pipeline_.scope.shape = &shape;
      pipeline_.scope.aliases.clear();
      name_source(item.type.text, false, shape);
      if (item.alias) name_source(item.alias->text, true, shape);
      BoundInput input{.type = item.type.text, .at = item.type.at, .filter = nullptr};
      for (const vpl::Call& call : item.calls) add_item_filter(input, call);
      bound_.inputs.push_back(std::move(input));
    }
    pipeline_.scope.aliases.clear();
    for (const vpl::SourceItem& item : source.items) {
      pipeline_.scope.aliases[item.type.text] = {.shape = {}, .is_event = false, .is_declared = false};
    }
    pipeline_.shape = std::move(all);
    pipeline_.scope.shape = &pipeline_.shape;
    name_source(stream_.name.text, false);
  }

  void add_item_filter(BoundInput& input, const vpl::Call& call) {
    const bool is_filter = call.name.text == "where" || call.name.text == "filter";
    if (!is_filter || call.arguments.size() != 1 || !call.arguments[0].value) {
      Diagnostic& found = analysis_.error(code::operator_argument, call.at,
                                          "invalid operator on a merge source: only `.where(condition)` is allowed");
      found.help = "apply other operators in a separate stream, or after the merge";
      return;
    }
    catalog::ExpressionPtr condition = filter(*call.arguments[0].value, input.type);
    add_lowered_conjuncts(analysis_, pipeline_.scope, *call.arguments[0].value, input.conjuncts);
    input.filter = input.filter ? expr::binary(expr::BinaryOperator::logical_and, input.filter, std::move(condition))
                                : std::move(condition);
  }

  void bind_pattern_source() {
    if (const auto* event = std::get_if<vpl::EventSource>(&stream_.source.node); event != nullptr && event->from) {
      bind_from(analysis_, event->step.type.text, *event->from);
    }
    check_pattern_stream(analysis_, stream_);
    check_forecast(analysis_, stream_);
    const Preparation preparation = preparation_of(analysis_.catalog, stream_);
    const bool is_prepared = !preparation.calls.empty() && bind_preparation(preparation);
    const catalog::PatternPtr pattern = bind_pattern(analysis_, stream_, pipeline_, bound_.inputs);
    if (is_prepared && pattern && pattern->partition) partition_preparation(analysis_.bound.streams.back(), *pattern);
    if (!pattern) pipeline_.scope.sequence_values = &values_without_pattern_;
    const vpl::Call* const trends = trend_call(stream_);
    has_trends_ = trends != nullptr;
    pipeline_.shape = pattern && !has_trends_ ? match_shape(analysis_, *pattern) : Shape{};
    pipeline_.scope.shape = &pipeline_.shape;
    pipeline_.pattern = pattern;
    bound_.pattern = pattern;
    if (pattern && pattern->partition) pipeline_.pattern_keys = catalog::fields_of_key(*pattern->partition);
    if (has_trends_ && pattern && !bind_trends(*trends, *pattern)) return;
    const catalog::OperatorDescriptor* match = analysis_.catalog.find_operator(has_trends_ ? "trend_aggregate" : "->");
    if (!pattern || match == nullptr) return;
    if (runs()) pattern->rule = analysis_.rule_hashes.of(stream_.name.text);
    pattern->records_matches = analysis_.options.records_matches;
    pattern->recorded_events_max = analysis_.options.recorded_events_max;
    // Those who limit records only look up the matches of results.
    if (pattern->recorded_events_max != catalog::PatternStep::unlimited) pattern->rejected_events_max = 0;
    catalog::BoundCall call{.name = std::string(match->name),
                            .at = has_trends_ ? trends->at : stream_.source.at,
                            .stream = stream_.name.text,
                            .pattern = pattern};
    if (analysis_.options.explains) call.qualifier = catalog::explained_pattern;
    add_operator(*match, std::move(call));
    filter_matches();
  }

  void add_operator(const catalog::OperatorDescriptor& descriptor, catalog::BoundCall call) {
    if (catalog::OperatorSpecPtr spec = descriptor.bind(call, analysis_.diagnostics)) {
      bound_.operators.push_back({.name = call.name, .spec = std::move(spec), .at = call.at});
    }
  }

  /// `P where e` of a named pattern: as `.where(e)` in the first place.
  void filter_matches() {
    const auto* event = std::get_if<vpl::EventSource>(&stream_.source.node);
    const catalog::OperatorDescriptor* where = analysis_.catalog.find_operator("where");
    if (event == nullptr || !event->step.filter || where == nullptr || pattern_of(analysis_.declarations, stream_) == nullptr) return;
    catalog::BoundCall call{.name = "where", .at = event->step.filter->at, .stream = stream_.name.text, .pattern = pipeline_.pattern};
    call.arguments.push_back({.name = "condition", .at = call.at, .expression = filter(*event->step.filter, event->step.type.text)});
    add_operator(*where, std::move(call));
  }

  /// Only events can be steps: a composed source or a named pattern is one by way of a stream.
  void check_arrows() {
    if (std::holds_alternative<vpl::SequenceSource>(stream_.source.node)) return;
    if (pipeline_.scope.is_pattern && pattern_of(analysis_.declarations, stream_) == nullptr) return;
    for (const vpl::Link& link : stream_.links) {
      if (std::holds_alternative<vpl::Call>(link)) continue;
      const SourceSpan at = std::visit([](const auto& each) { return each.at; }, link);
      Diagnostic& found = analysis_.error(code::between_steps, at, "`->` cannot follow this source");
      found.labels.push_back({.at = stream_.source.at, .message = "not an event type or stream"});
      found.help = "move the source to a separate stream and use that stream as a step";
      return;
    }
  }

  /// Results of trends have fields of their own; what stands behind them does not see the pattern's steps.
  bool bind_trends(const vpl::Call& call, catalog::PatternDescription& pattern) {
    pattern.trends = bind_trend(analysis_, stream_, call, pipeline_, pattern);
    trend_names_.steps = names_of(pipeline_.scope.aliases);
    pipeline_.scope.aliases.clear();
    pipeline_.scope.sequence_values = nullptr;
    pipeline_.pattern = nullptr;
    if (!pattern.trends) return false;
    pipeline_.shape = trend_shape(pattern);
    trend_names_.keys = pattern.trends->keys;
    pipeline_.scope.trends = &trend_names_;
    return true;
  }

  /// The operators before the first arrow are a stream of their own, which the first step reads.
  bool bind_preparation(const Preparation& preparation) {
    const auto* event = std::get_if<vpl::EventSource>(&stream_.source.node);
    if (event == nullptr) return false;
    const vpl::Step& step = event->step;
    BoundStream prepared;
    prepared.name = preparation.rows;
    prepared.part_of = stream_.name.text;
    prepared.version = bound_.version;
    prepared.at = stream_.source.at;
    prepared.inputs.push_back({.type = step.type.text, .at = step.type.at, .filter = nullptr});
    Pipeline pipeline;
    pipeline.stream = preparation.rows;
    pipeline.shape = analysis_.shape_of(step.type.text);
    pipeline.scope.shape = &pipeline.shape;
    pipeline.scope.aliases[step.type.text] = {.shape = pipeline.shape, .is_event = true, .is_declared = false};
    if (step.alias) pipeline.scope.aliases[step.alias->text] = {.shape = pipeline.shape, .is_event = true, .is_declared = true};
    if (filters_before(preparation, step)) prepared.inputs.front().filter = early_filter(pipeline, *step.filter);
    prepared.operators = bind_operators(analysis_, pipeline, preparation.calls);
    analysis_.stream_shapes[preparation.rows] = std::move(pipeline.shape);
    analysis_.stream_claims[preparation.rows] = std::move(pipeline.claims);
    analysis_.bound.streams.push_back(std::move(prepared));
    analysis_.table_reads.clear();
    return true;
  }

  /// An event that fails the condition of the step must not start the period of a `.throttle`. The condition may read
  /// the fields of a `.select` or `.enrich`, or earlier events of a repeated step, and then cannot be tested first.
  static bool filters_before(const Preparation& preparation, const vpl::Step& step) {
    const auto has = [&](std::string_view name) {
      return std::ranges::any_of(preparation.calls, [&](const vpl::Call* call) { return call->name.text == name; });
    };
    return step.filter && step.mark == vpl::StepMark::one && step.suffixes.empty() && has("throttle") &&
           !has("select") && !has("enrich");
  }

  /// Null if it is invalid. The pattern binds the condition too, and reports its diagnostics.
  catalog::ExpressionPtr early_filter(Pipeline& pipeline, const vpl::Expression& condition) {
    const std::size_t reported = analysis_.diagnostics.all().size();
    const std::size_t errors = analysis_.errors;
    catalog::ExpressionPtr result = lower_condition(analysis_, pipeline.scope, condition);
    analysis_.diagnostics.all().resize(reported);
    return std::exchange(analysis_.errors, errors) == errors ? result : nullptr;
  }

  /// The key of a pattern applies to the whole stream, wherever it is written.
  void partition_preparation(BoundStream& prepared, const catalog::PatternDescription& pattern) {
    const catalog::OperatorDescriptor* const descriptor = analysis_.catalog.find_operator("partition_by");
    if (descriptor == nullptr) return;
    catalog::BoundCall call{.name = std::string(descriptor->name), .at = prepared.at, .stream = prepared.name};
    call.arguments.push_back({.name = "key", .at = call.at, .expression = catalog::key_of_results(pattern, true).key});
    prepared.operators.insert(
        prepared.operators.begin(),
        {.name = call.name, .spec = descriptor->bind(call, analysis_.diagnostics), .at = call.at});
  }

  void name_source(const std::string& name, bool is_declared) { name_source(name, is_declared, pipeline_.shape); }
  void name_source(const std::string& name, bool is_declared, const Shape& shape) {
    pipeline_.scope.aliases[name] = {.shape = shape, .is_event = true, .is_declared = is_declared};
  }

  catalog::ExpressionPtr filter(const vpl::Expression& condition, const std::string& type) {
    pipeline_.scope.absent_field = code::unknown_field;
    catalog::ExpressionPtr result = lower_condition(analysis_, pipeline_.scope, condition);
    pipeline_.scope.absent_field = {};
    Claims claims;
    add_claims(analysis_, pipeline_.scope, condition, claims);
    lint_claims(analysis_, claims, fmt::format("no `{}` event passes", type));
    std::ranges::move(claims.all, std::back_inserter(pipeline_.claims.inputs[type].all));
    return result;
  }

  void decide_outputs() {
    bool emits = false;
    bool outputs_final = false;
    for (const vpl::Call* call : calls_) collect_outputs(*call, emits, outputs_final);
    bound_.outputs_final = outputs_final && !emits;
  }

  void collect_outputs(const vpl::Call& call, bool& emits, bool& outputs_final) const {
    if (const catalog::OperatorDescriptor* descriptor = analysis_.catalog.find_operator(call.name.text)) {
      emits = emits || descriptor->traits.emits;
      outputs_final = outputs_final || descriptor->traits.outputs_final;
    }
    for (const vpl::Argument& argument : call.arguments) {
      for (const vpl::Call& each : argument.branch) collect_outputs(each, emits, outputs_final);
    }
  }

  Analysis& analysis_;
  const vpl::StreamDeclaration& stream_;
  std::vector<const vpl::Call*> calls_;
  Pipeline pipeline_;
  BoundStream bound_;
  TrendNames trend_names_;
  std::vector<catalog::SequenceValue> values_without_pattern_;  // operators behind a refused pattern are checked all the same
  bool is_join_ = false;
  bool has_trends_ = false;
};

}  // namespace

void bind_stream(Analysis& analysis, const vpl::StreamDeclaration& stream) {
  if (std::holds_alternative<vpl::FileSource>(stream.source.node)) bind_file_table(analysis, stream);
  else StreamBinding(analysis, stream).run();
}

}  // namespace varpulis::sema
