#include "apps/varpulis/manual/language_reference.h"

#include <algorithm>

#include "apps/varpulis/manual/example_run.h"
#include "apps/varpulis/manual/language_forms.h"
#include "apps/varpulis/manual/operator_reference.h"
#include "catalog/message_parameters.h"
#include "scenario/literal.h"

namespace varpulis::app {
namespace {

using namespace catalog;

/// Text in a cell of a table.
std::string cell(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '|') out += "\\|";
    else out += c == '\n' ? ' ' : c;
  }
  return out;
}

std::string code(std::string_view text) { return fmt::format("`{}`", cell(text)); }

/// The lines of a program, each as code.
std::string program(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    std::string_view line = text.substr(at, end - at);
    const std::size_t indent = std::min(line.find_first_not_of(' '), line.size());
    if (!out.empty()) out += "<br>";
    for (std::size_t i = 0; i < indent; ++i) out += "&nbsp;";
    out += code(line.substr(indent));
    at = end + 1;
  }
  return out;
}

std::string status(std::string_view refused) {
  return refused.empty() ? "supported" : fmt::format("rejected: {}", refused);
}

std::string names(std::string_view name, const std::vector<std::string_view>& aliases) {
  std::string out = code(name);
  for (const std::string_view alias : aliases) out += ", " + code(alias);
  return out;
}

std::string parameters(const std::vector<Parameter>& all) {
  std::string out;
  for (const Parameter& each : all) {
    if (!out.empty()) out += ", ";
    out += each.named ? fmt::format("{}:", each.name) : std::string(each.name);
    if (each.repeated) out += "...";
    if (!each.required) out += "?";
  }
  return out.empty() ? "" : code(out);
}

void append_forms(std::string& out) {
  std::string_view group;
  for (const LanguageForm& each : language_forms()) {
    if (each.group != group)
      out += fmt::format("\n## {}\n\n| syntax | example | status |\n|---|---|---|\n", each.group);
    group = each.group;
    out += fmt::format("| {} | {} | {} |\n", code(each.form), program(each.example), status(each.refused));
  }
}

void append_operators(std::string& out, const Catalog& catalog) {
  out +=
      "\n"
      "## Operators of streams\n\n"
      "[Operators](operators.md) has an example of each. A setting applies to the whole stream or pattern, regardless "
      "of its position.\n"
      "`?` marks optional arguments.\n\n"
      "| operator | arguments | description | status |\n"
      "|---|---|---|---|\n";
  for (const OperatorDescriptor* each : catalog.operators()) {
    std::string known = link_to(*each);
    for (const std::string_view alias : each->aliases) known += ", " + code(alias);
    out += fmt::format("| {} | {} | {}{} | {} |\n", known, parameters(each->parameters), each->traits.setting ? "Setting. " : "", cell(each->summary),
                       status(each->unavailable.empty() ? "" : "E090"));
  }
}

void append_functions(std::string& out, const Catalog& catalog) {
  out +=
      "\n"
      "## Functions\n\n"
      "All functions are available in streams and in user-defined functions.\n\n"
      "| function | arguments | returns | example |\n"
      "|---|---|---|---|\n";
  for (const FunctionDescriptor* each : catalog.functions()) {
    out += fmt::format("| {} | {} | {} | {} is {} |\n", names(each->name, each->aliases), parameters(each->parameters), cell(each->summary),
                       code(each->example), code(each->example_result));
  }
}

/// What the examples of aggregates are computed over.
constexpr std::string_view requests = R"(@0s Request {user: "ann", ms: 40, status: 200}
@1s Request {user: "bob", ms: 10, status: 500}
@2s Request {user: "ann", ms: 20, status: 200}
@3s Request {user: "cyd", ms: 30, status: 404}
)";

/// `total: 100.0`: the only field of the only output.
std::string result(const AggregateDescriptor& aggregate, const Catalog& catalog) {
  const auto steps = run_example(fmt::format("stream S = Request .window(4) .aggregate({}) .emit()", aggregate.example), requests, catalog);
  VARPULIS_ASSERT(steps.ok());
  std::string out;
  for (const ExampleStep& step : *steps) {
    for (const scenario::OutputLine& line : step.outputs) {
      if (line.is_event) scenario::append_fields(out, line.fields);
    }
  }
  return out.size() > 2 ? out.substr(1, out.size() - 2) : out;
}

void append_aggregates(std::string& out, const Catalog& catalog) {
  out += fmt::format(
      "\n"
      "## Aggregates\n\n"
      "All aggregates work with or without a window. x can be any expression, as in `sum(price * quantity)`. The table "
      "shows the "
      "results of `.window(4) .aggregate(...)` for these events:\n\n"
      "```text\n"
      "{}```\n\n"
      "| aggregate | arguments | returns | example | result |\n"
      "|---|---|---|---|---|\n",
      requests);
  for (const AggregateDescriptor* each : catalog.aggregates()) {
    out += fmt::format("| {} | {} | {} | {} | {} |\n", names(each->name, each->aliases), parameters(each->parameters), cell(each->summary),
                       code(each->example), code(result(*each, catalog)));
  }
}

void append_connectors(std::string& out, const Catalog& catalog) {
  out +=
      "\n"
      "## Connectors\n\n"
      "`simulate` does not open connectors for `.from` and `.to`, so it accepts every known type.\n"
      "Every type that supports `.from` also accepts the [message decoding "
      "parameters](../guide/connectors.md#message-decoding).\n\n"
      "| type | parameters | `.from` | `.to` | `.enrich` |\n"
      "|---|---|---|---|---|\n";
  for (const ConnectorDescriptor* each : catalog.connectors()) {
    const std::string_view opened = each->unavailable.empty() ? "" : "E150";
    std::string known;
    for (const ConnectorParameter& parameter : each->parameters) {
      if (!catalog::is_message_parameter(parameter)) known += (known.empty() ? "" : ", ") + std::string(parameter.name);
    }
    std::string type = fmt::format("[`{0}`](connectors/{0}.md)", each->name);
    for (const std::string_view alias : each->aliases) type += ", " + code(alias);
    out += fmt::format("| {} | {} | {} | {} | {} |\n", type, known.empty() ? "" : code(known),
                       status(each->is_source ? opened : "E171"), status(each->is_sink ? opened : "E171"),
                       status(each->lookups != nullptr ? "" : "E032"));
  }
}

}  // namespace

std::string language_reference(const Catalog& catalog) {
  std::string out =
      "# Language reference\n\n"
      "This page is generated from the engine's catalog by `varpulis manual --format language`. Tests compile every "
      "example, run the "
      "\"supported\" ones,\n"
      "and verify that `run` fails with the listed code for the \"rejected\" ones. `varpulis explain CODE` describes a "
      "code. Features that this "
      "version\n"
      "cannot run (E090, E150) are warnings in `check` and errors in `run`. Lookups and models require plugins that "
      "may not be installed (E181).\n"
      "For command options, see the [command-line reference](../guide/cli.md).\n";
  append_forms(out);
  append_operators(out, catalog);
  append_functions(out, catalog);
  append_aggregates(out, catalog);
  append_connectors(out, catalog);
  return out;
}

}  // namespace varpulis::app
