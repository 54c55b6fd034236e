// From a correlation to `.correlate`. Each input stream is reduced to the fields key1, key2, ... and `value`.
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
std::string reduction_text(const Correlation& correlation, const Strings& fields, std::size_t index) {
  const bool is_numeric = correlation.type != Correlation::Type::value_count;
  Strings present, columns, values;
  const auto add_column = [&](const std::string& column, const std::string& text) {
    columns.push_back(fmt::format("{}: {}", column, text));
  };
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const bool is_key = i < correlation.group_by.size();
    if (is_key) add_column(fmt::format("key{}", i + 1), fields[i]);
    else values.push_back(fmt::format("{}({})", is_numeric ? "try_float" : "casefold", fields[i]));
    present.push_back(fmt::format("{} is not null", !is_key && is_numeric ? values.back() : fields[i]));
  }
  if (values.empty()) values.push_back(std::to_string(index + 1));
  add_column("value", values.size() == 1 ? values[0] : list_text("[", values, "]"));
  const std::string text =
      present.empty() ? "" : operator_text("where", {fmt::format("{}", fmt::join(present, "\nand "))});
  return text + operator_text("select", columns);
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
    const std::string definition = stream->definition + reduction_text(correlation, stream->fields, i);
    VARPULIS_TRY(streams.emplace_back(), declare_stream(program, input.metadata.title, definition));
  }
  return streams;
}

std::string_view measure_name(Correlation::Type type) {
  switch (type) {
    case Correlation::Type::event_count: return "count";
    case Correlation::Type::value_count: return "distinct";
    case Correlation::Type::value_sum: return "sum";
    case Correlation::Type::value_avg: return "avg";
    case Correlation::Type::value_percentile: return "percentile";
    case Correlation::Type::temporal: return "rules";
    case Correlation::Type::temporal_ordered: break;
  }
  return "sequence";
}

Strings correlate_arguments(const Correlation& correlation) {
  Strings arguments{string_text(measure_name(correlation.type))};
  if (correlation.type != Correlation::Type::event_count) arguments.emplace_back("value");
  arguments.push_back("within: " + correlation.timespan);
  if (const Strings keys = for_keys(correlation, "casefold(key{})"); !keys.empty()) {
    arguments.push_back(keys.size() == 1 ? "per: " + keys[0] : list_text("per: [", keys, "]"));
    arguments.push_back(list_text("keep: [", for_keys(correlation, "key{}"), "]"));
  }
  if (correlation.type == Correlation::Type::value_percentile)
    arguments.push_back(fmt::format("quantile: {} / 100.0", correlation.percentile));
  if (correlation.has_upper_bound) arguments.emplace_back("at_end: true");
  return arguments;
}

/// Whether its results depend on the end of a timespan. Requires that its inputs were translated.
bool is_delayed(const Document& document) {
  if (document.kind == Document::Kind::rule) return false;
  const Result<Correlation> correlation = read_correlation(document);
  return (correlation && correlation->has_upper_bound) ||
         std::ranges::any_of(document.inputs, [](const Document* input) { return is_delayed(*input); });
}

/// Returns the name of the stream. Its number is 0, because stored state refers to the numbers of the others.
std::string declare_clock(ProgramText& program) {
  std::string stream = program.rule.stream + "_0";
  const std::string text = fmt::format("# Every event advances time\nstream {} = {}\n{}\n", stream,
                                       name_text(program.options.event_type), operator_text("select", {"tick: true"}));
  if (!program.rule.vpl.starts_with(text)) program.rule.vpl.insert(0, text);
  return stream;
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
  Strings arguments = correlate_arguments(correlation);
  if (is_delayed(document)) {
    inputs.push_back(declare_clock(program));
    arguments.emplace_back("clock: tick");
  }
  // An outer correlation needs every result of an inner one.
  if (program.options.alerts_once && depth == 0) arguments.emplace_back("once: true");
  const std::string source = inputs.size() == 1 ? inputs[0] + "\n" : list_text("merge(", inputs, ")\n");
  const std::string bounds = fmt::format("metric {}", fmt::join(correlation.bounds, " and metric "));
  StreamText stream{.definition = source + operator_text("correlate", arguments) + operator_text("where", {bounds})};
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
