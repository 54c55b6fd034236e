#include "sema/sql_input.h"

#include "catalog/rewrite.h"
#include "catalog/sql_names.h"
#include "data/any_case.h"
#include "sema/sql_names.h"

namespace varpulis::sema {
namespace {

using WatermarkBound = std::optional<std::uint64_t>;  // `out_of_order` in ns; none: no watermark

WatermarkBound watermark_bound_of(const BoundStream& stream) {
  catalog::StreamSettings settings;
  for (const catalog::BoundOperator& each : stream.operators) static_cast<void>(each.spec->configure(settings));
  return settings.event_time ? WatermarkBound(settings.event_time->out_of_order) : std::nullopt;
}

/// The input field that becomes `field`; empty if the stream computes the field or the timestamps of its rows.
std::string time_column_before(const BoundStream& stream, std::string field) {
  for (std::size_t op = stream.operators.size(); op-- > 0;) {
    const catalog::OperatorSpec& spec = *stream.operators[op].spec;
    const std::optional<catalog::CarriedField> before = spec.carried(field);
    if (!before || spec.lineage().begins || spec.pattern()) return {};
    field = before->name;
  }
  return stream.timer ? std::string() : field;
}

bool may_be_same_column(std::string_view a, std::string_view b) {
  return data::name_matches(a, data::unmarked(b)) || data::name_matches(b, data::unmarked(a));
}

class SqlInputBinding {
 public:
  explicit SqlInputBinding(Analysis& analysis) : analysis_(analysis), sql_(analysis.bound.sql) {}

  void run() {
    for (const BoundSource& source : analysis_.bound.sources) live_.insert(source.event);
    for (const BoundStream& stream : analysis_.bound.streams) {
      if (query_of(stream) != nullptr) continue;
      for (const BoundInput& input : stream.inputs)
        bounds_[input.type] = std::max(bounds_[input.type], watermark_bound_of(stream));
    }
    for (BoundStream& stream : analysis_.bound.streams) {
      WatermarkBound inherited;
      for (const BoundInput& input : stream.inputs) {
        inherited = std::max(inherited, bounds_[input.type]);
        if (live_.contains(input.type) || live_.contains(input.type.substr(0, input.type.rfind("#changes"))))
          live_.insert(stream.name);
        if (delayed_.contains(input.type)) delayed_.insert(stream.name);
      }
      const vpl::StreamDeclaration* const query = query_of(stream);
      if (query != nullptr) {
        bind_query(stream, *query);
        const WatermarkBound own = watermark_bound_of(stream);
        if (own || inherited) inherited = std::max(inherited, bound_after_tables(stream));
        // Files are sorted, but the results that fill a table are not.
        if (delayed_.contains(stream.name) && is_joined_as_of(stream)) inherited = inherited.value_or(0);
        if (inherited > own) add_watermark(stream, *inherited);
        else if (!own) use_event_time(stream);
      }
      // Results follow the time of the stream that computes them. A watermark would drop them as late.
      const bool has_results = std::ranges::any_of(stream.operators, catalog::depends_on_time_or_order);
      bounds_[stream.name] = has_results ? std::nullopt : std::max(inherited, watermark_bound_of(stream));
      if ((has_results && watermark_bound_of(stream)) ||
          std::ranges::any_of(stream.operators, [](const auto& each) { return each.spec->holds_rows(); }))
        delayed_.insert(stream.name);
      if (query != nullptr ? reads_row_time(*query) : has_results || watermark_bound_of(stream)) note_row_time(stream);
      earlier_[stream.name] = &stream;
    }
    for (SqlTable& each : sql_.tables) each.needs_row_time = row_times_.contains(each.type);
  }

 private:
  /// Null for a VPL stream.
  [[nodiscard]] const vpl::StreamDeclaration* query_of(const BoundStream& stream) const {
    const auto found = analysis_.declarations.streams.find(stream.name);
    return found != analysis_.declarations.streams.end() && found->second->is_sql ? found->second : nullptr;
  }

  [[nodiscard]] bool is_joined_as_of(const BoundStream& table) const {
    const auto reads_table = [&](const catalog::BoundOperator& each) {
      return std::ranges::count(each.table_reads, table.table, &catalog::TableRead::table) > 0;
    };
    return table.table && std::ranges::any_of(analysis_.bound.streams, [&](const BoundStream& reader) {
             return std::ranges::any_of(reader.operators, reads_table) && watermark_bound_of(reader);
           });
  }

  /// A temporal join waits longer than its tables, so that it follows all their changes with its timestamp.
  [[nodiscard]] WatermarkBound bound_after_tables(const BoundStream& stream) const {
    WatermarkBound bound;
    for (const catalog::BoundOperator& each : stream.operators) {
      for (const catalog::TableRead& read : each.table_reads) {
        const auto table = std::ranges::find(analysis_.bound.streams, std::optional(read.table), &BoundStream::table);
        if (table != analysis_.bound.streams.end())
          bound = std::max(bound, WatermarkBound(watermark_bound_of(*table).value_or(0) + 1));
      }
    }
    return bound;
  }

  void check_read_once(const vpl::Name& source) {
    const auto stream = earlier_.find(source.text);
    if (stream == earlier_.end() || std::ranges::count(stream->second->inputs, source.text, &BoundInput::type) == 0)
      return;
    Diagnostic& found = analysis_.error(
        code::unknown_name, source.at,
        fmt::format("`{}` is both an event type and a stream of it, so the query would read each row twice",
                    source.text));
    found.labels.push_back({.at = stream->second->at, .message = "the stream"});
    found.help = "rename the stream";
  }

  void bind_query(const BoundStream& stream, const vpl::StreamDeclaration& query) {
    if (const auto* const source = std::get_if<vpl::EventSource>(&query.source.node))
      bind_source(source->step.type, query);
    if (!query.needs_finite_input) return;
    const vpl::FiniteConstruct& construct = *query.needs_finite_input;
    sql_.finite_construct = fmt::format("{} in {}", construct.name, stream.name.substr(0, stream.name.find('#')));
    sql_.finite_hint = construct.hint;
    if (!live_.contains(stream.name) || analysis_.options.purpose == Purpose::simulate) return;
    analysis_
        .error(code::operator_argument, construct.at,
               fmt::format("{} requires finite input, but this query reads a connector", construct.name))
        .help = construct.hint + ", or run the query on files";
  }

  void bind_source(const vpl::Name& source, const vpl::StreamDeclaration& query) {
    check_read_once(source);
    table(source.text).any_case = source.any_case;
    sql_.needs_time_order = sql_.needs_time_order || query.time_column;
    if (!query.time_column) return;
    if (query.time_column->text == sql_row_time) return note_row_time(source.text);
    reading_ = query.time_reading;
    select_time(source.text, resolve_sql_column(analysis_, analysis_.shape_of(source.text), *query.time_column),
                *query.time_column);
  }

  /// Traces the need for the time of a type's rows through streams to the event types of the input.
  void note_row_time(const std::string& type) {
    if (!row_times_.insert(type).second) return;
    if (const auto stream = earlier_.find(type); stream != earlier_.end()) note_row_time(*stream->second);
  }

  void note_row_time(const BoundStream& stream) {
    for (const BoundInput& input : stream.inputs) note_row_time(input.type);
  }

  SqlTable& table(const std::string& type) {
    const auto found = std::ranges::find(sql_.tables, type, &SqlTable::type);
    return found != sql_.tables.end() ? *found : sql_.tables.emplace_back(SqlTable{.type = type});
  }

  /// Traces the column through streams to the event types of the input.
  void select_time(const std::string& type, const std::string& field, const vpl::Name& written) {
    if (!traced_.emplace(type, field).second) return;
    if (analysis_.emitted_types.contains(type) || analysis_.declarations.patterns.contains(type))
      return require_row_time(type, written);
    if (const auto stream = earlier_.find(type); stream != earlier_.end()) {
      const std::string before = time_column_before(*stream->second, field);
      if (before.empty()) return require_row_time(type, written);
      const std::size_t errors = analysis_.errors;
      for (const BoundInput& input : stream->second->inputs) select_time(input.type, before, written);
      if (analysis_.errors > errors) return;
    }
    set_time_column(type, field, written);  // also of a stream, because input events may have its name
  }

  void require_row_time(const std::string& type, const vpl::Name& written) {
    if (data::equal_in_any_case(written.text, "timestamp")) return note_row_time(type);
    analysis_
        .error(code::declared_time, written.at,
               fmt::format("`{}` cannot be the time column, because `{}` does not pass it on from the input",
                           written.text, type))
        .help = "use `timestamp`, which is the event time of the stream's rows";
  }

  void set_time_column(const std::string& type, const std::string& field, const vpl::Name& written) {
    const auto event = std::ranges::find(analysis_.bound.events, type, &DeclaredEvent::name);
    const bool is_declared = event != analysis_.bound.events.end() && event->time && !event->time->field.empty();
    std::string& column = table(type).time_column;
    if (column.empty()) column = is_declared ? event->time->field : field;
    if (may_be_same_column(column, field)) {
      if (!data::is_any_case(field)) column = field;
      if (!reading_.format.empty()) table(type).time_format = reading_.format;
      table(type).is_time_optional = reading_.is_optional;
      return;
    }
    analysis_
        .error(code::declared_time, written.at,
               fmt::format("`{}` cannot be the time column of `{}`, because {} selects `{}`", written.text, type,
                           is_declared ? "its `@time`" : "another query", data::unmarked(column)))
        .help = "use one time column for each table";
  }

  /// Even without a watermark, a row belongs to the windows of its timestamp, and is late once they have closed.
  void use_event_time(BoundStream& stream) {
    bool needs_reorder = false;
    for (catalog::BoundOperator& each : stream.operators) {
      needs_reorder = needs_reorder || each.name == "window" || each.name == "match_recognize";
      if (each.name != "window") continue;
      // With any lateness, a session keeps its rows, so that an earlier one can still move its start.
      each.spec = each.spec->in_event_time({.allowed_lateness = each.spec->aligned_windows() == nullptr ? 1U : 0U});
    }
    if (!needs_reorder || !delayed_.contains(stream.name) ||
        std::ranges::count(stream.operators, catalog::sql_reorder_name, &catalog::BoundOperator::name) > 0)
      return;
    const catalog::BoundCall call{
        .name = std::string(catalog::sql_reorder_name), .at = stream.at, .stream = stream.name};
    stream.operators.insert(stream.operators.begin(),
                            {.name = call.name,
                             .spec = analysis_.catalog.find_operator(call.name)->bind(call, analysis_.diagnostics),
                             .at = stream.at});
  }

  void add_watermark(BoundStream& stream, std::uint64_t bound) {
    catalog::BoundCall call{.name = "watermark", .at = stream.at, .stream = stream.name};
    call.arguments.push_back({.name = "out_of_order", .at = stream.at, .constant = data::Value::duration(bound)});
    stream.operators.push_back({.name = call.name,
                                .spec = analysis_.catalog.find_operator(call.name)->bind(call, analysis_.diagnostics),
                                .at = stream.at});
    // A watermark over another stream cannot be sharded, so bypass one that only declares it.
    const auto source = stream.inputs.size() == 1 ? earlier_.find(stream.inputs.front().type) : earlier_.end();
    if (source == earlier_.end() || source->second->inputs.size() > 1 || source->second->timer) return;
    const auto is_watermark = [&](const catalog::BoundOperator& each) { return each.name == call.name; };
    if (std::ranges::all_of(source->second->operators, is_watermark)) stream.inputs = source->second->inputs;
  }

  Analysis& analysis_;
  SqlInput& sql_;
  vpl::TimeReading reading_;  // of the time column that is being traced
  Table<const BoundStream*> earlier_;
  Table<WatermarkBound> bounds_;   // what the readers of a type or stream inherit
  std::set<std::string> live_;     // types and streams that connectors feed
  std::set<std::string> delayed_;  // streams whose rows an operator may have held back
  std::set<std::string> row_times_;
  std::set<std::pair<std::string, std::string>> traced_;
};

}  // namespace

void bind_sql_input(Analysis& analysis) {
  const bool has_sql = std::ranges::any_of(analysis.declarations.streams_in_order, &vpl::StreamDeclaration::is_sql);
  if (has_sql && !analysis.diagnostics.has_errors()) SqlInputBinding(analysis).run();
}

}  // namespace varpulis::sema
