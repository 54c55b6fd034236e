#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"

namespace varpulis::app {
namespace {

using namespace catalog;

std::string with_aliases(std::string_view summary, const std::vector<std::string_view>& aliases) {
  return aliases.empty() ? std::string(summary) : fmt::format("{} Also `{}`.", summary, fmt::join(aliases, "`, `"));
}

/// `per:?` is named, and may be left out.
std::string parameters(const std::vector<Parameter>& all) {
  std::vector<std::string> texts;
  for (const Parameter& each : all) {
    texts.push_back(fmt::format("{}{}{}{}", each.name, each.named ? ":" : "", each.repeated ? "..." : "", each.required ? "" : "?"));
  }
  return fmt::format("({})", fmt::join(texts, ", "));
}

/// `prev(x)` is run as an operator and written as a function.
bool is_function(const OperatorDescriptor& descriptor) { return descriptor.name.ends_with(')'); }

int run(const Invocation& invocation, Session& session) {
  const std::string& what = invocation.positionals[0];
  TableColumn names{.heading = what == "connectors" ? "type" : what.substr(0, what.size() - 1), .cells = {}};
  TableColumn summaries{.heading = "description", .cells = {}};
  const auto add = [&](std::string name, std::string summary) {
    names.cells.push_back(std::move(name));
    summaries.cells.push_back(std::move(summary));
  };
  if (what == "functions") {
    for (const FunctionDescriptor* each : session.catalog.functions()) add(each->signature(), with_aliases(each->summary, each->aliases));
    for (const OperatorDescriptor* each : session.catalog.operators()) {
      if (is_function(*each)) add(std::string(each->name), std::string(each->summary));
    }
  } else if (what == "aggregates") {
    for (const AggregateDescriptor* each : session.catalog.aggregates())
      add(fmt::format("{}{}", each->name, parameters(each->parameters)), with_aliases(each->summary, each->aliases));
  } else if (what == "operators") {
    for (const OperatorDescriptor* each : session.catalog.operators()) {
      if (each->name == "->" || is_function(*each)) continue;
      add(fmt::format(".{}{}", each->name, parameters(each->parameters)), with_aliases(each->summary, each->aliases));
    }
  } else {
    for (const ConnectorDescriptor* each : session.catalog.connectors()) add(std::string(each->name), with_aliases(each->summary, each->aliases));
  }
  session.out.write(text_table({std::move(names), std::move(summaries)}));
  return exit_fine;
}

}  // namespace

Command list_command() {
  return {.name = "list",
          .summary = "List the functions, aggregates, operators or connectors of the language",
          .description =
              "`?` marks optional arguments and `:` marks named arguments. `varpulis manual --format operators` shows "
              "an example of "
              "each operator, and `--format language` describes the rest of the language.",
          .examples = {{"list the built-in functions", "varpulis list functions"},
                       {"list the functions available in .aggregate(...)", "varpulis list aggregates"}},
          .positionals = {{.name = "WHAT",
                           .kind = ValueKind::choice,
                           .summary = "Category to list",
                           .required = true,
                           .choices = {"functions", "aggregates", "operators", "connectors"}}},
          .run = &run};
}

}  // namespace varpulis::app
