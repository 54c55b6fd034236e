// From a correlation to a pattern. Each input stream is reduced to the fields key1, key2, ... and `value`.
#include <fmt/format.h>

#include <algorithm>

#include "sigma/correlation.h"
#include "sigma/program.h"
#include "sigma/vpl_text.h"

namespace varpulis::sigma {
namespace {

constexpr std::size_t chain_depth_max = 8;
constexpr std::size_t chain_streams_max = 256;

/// The format, applied to the number of each key.
Strings for_keys(const Correlation& correlation, std::string_view format) {
  Strings texts;
  for (std::size_t i = 1; i <= correlation.group_by.size(); ++i) texts.push_back(fmt::format(fmt::runtime(format), i));
  return texts;
}

/// Returns the name of the new stream.
Result<std::string> declare_stream(ProgramText& program, std::string_view comment, const std::string& definition) {
  if (++program.streams > chain_streams_max)
    return refusal("the correlation needs more than {} streams", std::to_string(chain_streams_max),
                   "refer to fewer rules");
  VARPULIS_CHECK(program.budget.charge(comment.size() + definition.size()));
  std::string stream = fmt::format("{}_{}", program.rule.stream, program.streams);
  program.rule.vpl += fmt::format("# {}\nstream {} = {}\n", single_line(comment), stream, definition);
  return stream;
}

/// The operators that reduce the input with this index. Rows that lack one of the fields take no part.
std::string reduction_text(const Correlation& correlation, const Strings& fields, std::size_t index, bool is_event) {
  // A pattern counts an event once, but `temporal` counts each rule that it matches. An aggregate is a new event.
  const bool renews = is_event && correlation.type == Correlation::Type::temporal;
  const bool is_numeric = correlation.type != Correlation::Type::value_count;
  Strings present, columns, values;
  const auto add_column = [&](const std::string& column, const std::string& text) {
    columns.push_back(renews ? fmt::format("{}: first({})", column, text) : fmt::format("{}: {}", column, text));
  };
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const bool is_key = i < correlation.group_by.size();
    if (is_key) add_column(fmt::format("key{}", i + 1), fields[i]);
    else values.push_back(fmt::format("{}({})", is_numeric ? "try_float" : "casefold", fields[i]));
    present.push_back(fmt::format("{} is not null", !is_key && is_numeric ? values.back() : fields[i]));
  }
  if (values.empty()) values.push_back(std::to_string(index + 1));
  add_column("value", values.size() == 1 ? values[0] : list_text("[", values, "]"));
  std::string text = present.empty() ? "" : operator_text("where", {fmt::format("{}", fmt::join(present, "\nand "))});
  if (renews) text += operator_text("window", {"1"});
  return text + operator_text(renews ? "aggregate" : "select", columns);
}

Result<Strings> declare_inputs(const Document& document, const Correlation& correlation, ProgramText& program,
                               std::size_t depth) {
  Strings streams;
  for (std::size_t i = 0; i < document.inputs.size(); ++i) {
    const Document& input = *document.inputs[i];
    const Strings& fields = correlation.input_fields[i];
    const bool is_event = input.kind == Document::Kind::rule;
    const Result<StreamText> stream = input.fault ? *input.fault
                                      : is_event  ? detection_stream(input, fields, program)
                                                  : correlation_stream(input, fields, program, depth + 1);
    if (!stream)
      return Error(stream.error().code(),
                   fmt::format("in `{}`: {}", single_line(document.references[i]), stream.error().message()));
    const std::string& author = input.metadata.author;
    if (!author.empty() && std::ranges::count(program.authors, author) == 0) program.authors.push_back(author);
    const std::string definition = stream->definition + reduction_text(correlation, stream->fields, i, is_event);
    VARPULIS_TRY(streams.emplace_back(), declare_stream(program, input.metadata.title, definition));
  }
  return streams;
}

std::string metric_text(const Correlation& correlation) {
  switch (correlation.type) {
    case Correlation::Type::event_count: return "count(hit)";
    case Correlation::Type::value_sum: return "sum(hit.value)";
    case Correlation::Type::value_avg: return "avg(hit.value)";
    case Correlation::Type::value_percentile:
      return fmt::format("percentile(value, {} / 100.0)", correlation.percentile);
    case Correlation::Type::temporal_ordered: return "hit.value";  // the number of the last rule
    case Correlation::Type::value_count:
    case Correlation::Type::temporal: break;
  }
  return "distinct_count(hit.value)";
}

/// A stream with the keys and the `metric` of the timespan that ends at each input row.
std::string measurement_text(const Correlation& correlation, const Strings& inputs) {
  const Strings keys = for_keys(correlation, "casefold(key{})");
  const std::string partition = keys.empty() ? "" : operator_text("partition_by", keys);
  const bool is_window = correlation.type == Correlation::Type::value_percentile;
  Strings columns = for_keys(correlation, is_window ? "key{0}: last(key{0})" : "key{0}: hit.key{0}");
  columns.push_back(fmt::format("metric: {}", metric_text(correlation)));
  // Patterns have no percentiles. A window excludes its start, and reports simultaneous events one step later.
  if (is_window)
    return fmt::format("{}\n{}    .window({} + 2ns, sliding: 1ns)\n{}", inputs[0], partition, correlation.timespan,
                       operator_text("aggregate", columns));
  const bool is_sequence = correlation.type == Correlation::Type::temporal_ordered;
  return fmt::format("{}{} as hit\n{}    .within({})\n{}{}", is_sequence ? "" : "all ", fmt::join(inputs, "\n    -> "),
                     partition, correlation.timespan, is_sequence ? "    .selection(last)\n" : "",
                     operator_text("select", columns));
}

/// Passes the rows within the bounds, at most one per group and timestamp.
std::string threshold_text(const Correlation& correlation) {
  Strings once{"event_time()", "within: 1s"};
  if (!correlation.group_by.empty()) once.push_back(list_text("per: [", for_keys(correlation, "casefold(key{})"), "]"));
  const std::string bounds = fmt::format("metric {}", fmt::join(correlation.bounds, " and metric "));
  return (correlation.type == Correlation::Type::temporal_ordered ? "" : operator_text("where", {bounds})) +
         operator_text("distinct", once);
}

}  // namespace

Result<StreamText> correlation_stream(const Document& document, const Strings& fields, ProgramText& program,
                                      std::size_t depth) {
  if (depth >= chain_depth_max)
    return refusal("the correlations form a cycle or a chain of more than {}", std::to_string(chain_depth_max),
                   "check their `rules`");
  VARPULIS_TRY(const Correlation correlation, read_correlation(document));
  VARPULIS_TRY(Strings inputs, declare_inputs(document, correlation, program, depth));
  if (inputs.size() > 1 && correlation.type != Correlation::Type::temporal_ordered) {
    VARPULIS_TRY(const std::string merged,
                 declare_stream(program, "Any of these rules", list_text("merge(", inputs, ")\n")));
    inputs = {merged};
  }
  StreamText stream{.definition = measurement_text(correlation, inputs) + threshold_text(correlation)};
  for (const std::string& field : correlation.group_by) {
    VARPULIS_CHECK(check_field_name(field));
    stream.shown.push_back({.name = field, .expression = fmt::format("key{}", stream.shown.size() + 1)});
  }
  stream.shown.push_back({.name = correlation.is_temporal() ? "rule_count" : document.yaml["correlation"]["type"].text,
                          .expression = "metric"});
  for (const std::string& field : fields) {
    const auto found = std::ranges::find(stream.shown, field, &ShownField::name);
    if (found == stream.shown.end())
      return refusal("the correlation does not provide the field `{}`", field, "add it to `group-by`");
    stream.fields.push_back(found->expression);
  }
  return stream;
}

}  // namespace varpulis::sigma
