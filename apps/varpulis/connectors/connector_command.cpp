#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/manual/connector_reference.h"
#include "base/hinted_message.h"
#include "connect/reach.h"
#include "data/text.h"
#include "plan/plan.h"

namespace varpulis::app {
namespace {

/// Errors of client libraries come without a remedy.
std::string failure_text(const Error& error, std::string_view type) {
  const std::string_view remedy = type == "file" ? "check the path and its permissions"
                                                 : "check the connector's settings and that its server is running";
  return with_default_hint("failed: " + error.message(), remedy);
}

using namespace catalog;

int info(const std::string& name, Session& session) {
  const ConnectorDescriptor* const type = session.catalog.connector(name);
  if (type == nullptr)
    return fail(session, fmt::format("unknown connector type {}. Hint: `{} connector list` shows all types", name,
                                     program_name));
  std::vector<std::string_view> uses;
  if (type->sources != nullptr) uses.emplace_back(".from");
  if (type->sinks != nullptr) uses.emplace_back(".to");
  if (type->lookups != nullptr) uses.emplace_back(".enrich");
  session.out.write(fmt::format("{}\n\n  {}\n\nSupported in: {}\n\n", type->summary, type->example,
                                uses.empty() ? fmt::format("none (unavailable: {})", type->unavailable)
                                             : fmt::format("{}", fmt::join(uses, ", "))));
  std::vector<TableColumn> columns{
      {.heading = "parameter"}, {.heading = "value"}, {.heading = "allowed in"}, {.heading = "meaning"}};
  for (const ConnectorParameter& parameter : type->parameters) {
    add_row(columns, {std::string(parameter.name), std::string(words(parameter.kind)), places(parameter),
                      fmt::format("{}{}", parameter.required ? "Required. " : "", parameter.summary)});
  }
  if (!type->parameters.empty()) session.out.write(text_table(columns));
  return exit_fine;
}

/// Something that a program opens.
struct Wanted {
  ConnectorSettings settings;
  ConnectorUse use;
};

std::vector<Wanted> wanted_by(const plan::Plan& plan) {
  std::vector<Wanted> all;
  const auto add = [&](const std::string& connector, const std::string& type, const auto& parameters,
                       ConnectorUse use) {
    // Topics are no reason to ask twice.
    const auto is_same = [&](const Wanted& each) {
      const auto differ = [&](const auto& parameter) {
        const data::Value* const value = each.settings.find(parameter.first);
        return parameter.first != "topic" &&
               (value == nullptr || data::display(*value) != data::display(parameter.second));
      };
      return each.settings.connector == connector && each.use == use && std::ranges::none_of(parameters, differ);
    };
    if (std::ranges::none_of(all, is_same))
      all.push_back({.settings = {.connector = connector, .type = type, .parameters = parameters}, .use = use});
  };
  for (const sema::BoundSource& source : plan.sources)
    add(source.connector, source.type, source.parameters, ConnectorUse::source);
  for (const sema::BoundSink& sink : plan.sinks) add(sink.connector, sink.type, sink.parameters, ConnectorUse::sink);
  for (const auto& lookup : plan.lookups)
    add(lookup->settings.connector, lookup->settings.type, lookup->settings.parameters, ConnectorUse::lookup);
  return all;
}

std::string_view words(ConnectorUse use) {
  return use == ConnectorUse::source ? ".from" : use == ConnectorUse::sink ? ".to" : ".enrich";
}

Result<std::string> reach_endpoints(const Wanted& wanted, const ConnectorDescriptor* type) {
  const auto& [settings, use] = wanted;
  Result<std::string> reached =
      type != nullptr && type->test != nullptr ? type->test(settings, use) : connect::reach_url(settings, use);
  if (!reached || use == ConnectorUse::lookup || settings.find("schema_registry") == nullptr) return reached;
  VARPULIS_TRY(const std::string registry, connect::reach_registry(settings));
  return fmt::format("{}; {}", *reached, registry);
}

int test(const std::string& file, const std::string& name, Session& session) {
  const Result<std::string> text = read_program(file);
  if (!text) return fail(session, text.error());
  const auto plan = load({.name = file, .text = *text}, sema::Purpose::run, session);
  if (!plan) return exit_failed;
  std::vector<Wanted> wanted = wanted_by(*plan);
  if (!name.empty()) std::erase_if(wanted, [&](const Wanted& each) { return each.settings.connector != name; });
  if (wanted.empty()) {
    if (!name.empty())
      return fail(session,
                  fmt::format("no stream in {} uses a connector named {}. Hint: check the name, or omit it to test all "
                              "connectors",
                              file, name));
    session.out.write("The program uses no connectors.\n");
    return exit_fine;
  }
  int code = exit_fine;
  for (const Wanted& each : wanted) {
    const Result<std::string> reached = reach_endpoints(each, session.catalog.connector(each.settings.type));
    const std::string line = fmt::format("{} {}: {}", each.settings.connector, words(each.use),
                                         reached ? *reached : failure_text(reached.error(), each.settings.type));
    session.out.write(session.out.shown(session.secrets == nullptr ? line : session.secrets->hidden(line)) + "\n");
    session.out.flush();
    if (!reached) code = exit_failed;
  }
  return code;
}

Result<int> run(const Invocation& invocation, Session& session) {
  const std::string& action = invocation.positionals[0];
  const auto argument = [&](std::size_t i) {
    return invocation.positionals.size() > i ? invocation.positionals[i] : std::string();
  };
  if (action == "list" ? !argument(1).empty() : argument(1).empty() || (action == "info" && !argument(2).empty()))
    return usage_error(session, action == "list" ? "too many arguments. Usage: varpulis connector list"
                                : action == "info"
                                    ? "expected exactly one connector type. Example: varpulis connector info mqtt"
                                    : "missing program file. Example: varpulis connector test rules.vpl");
  if (action == "info") return info(argument(1), session);
  if (action == "test") return test(argument(1), argument(2), session);
  Invocation all;
  all.positionals = {"connectors"};
  return list_command().run(all, session);
}

}  // namespace

Command connector_command() {
  return {.name = "connector",
          .summary = "List connector types, describe one, or test the connectors of a program",
          .description =
              "`test` connects to the endpoint of every connector that the program uses, or of the named connector, as "
              "a run would. The test sends no "
              "rows, consumes no events and does not disconnect a running pipeline.",
          .examples = {{"check that a program can reach its brokers, files and databases",
                        "varpulis connector test rules.vpl"},
                       {"show the parameters of a connector type", "varpulis connector info mqtt"}},
          .positionals = {{.name = "ACTION",
                           .kind = ValueKind::choice,
                           .summary = "Action to perform",
                           .required = true,
                           .choices = {"list", "info", "test"}},
                          {.name = "TYPE|PROGRAM",
                           .kind = ValueKind::file,
                           .summary = "Connector type (for info) or program file (for test)"},
                          {.name = "NAME", .kind = ValueKind::text, .summary = "Test only this connector"}},
          .options = {credentials_option()},
          .failure = "the connector type is unknown, the program is invalid, or a connector cannot reach its endpoint",
          .run = &run};
}

}  // namespace varpulis::app
