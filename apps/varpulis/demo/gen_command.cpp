#include <chrono>
#include <thread>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/input/program_file.h"
#include "sql/translate.h"
#include "vpl/parser.h"
#include "workloads/workload.h"

namespace varpulis::app {
namespace {

std::string type_text(const vpl::Type& type) {
  std::string text = "list";
  if (const auto* named = std::get_if<vpl::NamedType>(&type.node)) text = named->name;
  else if (std::holds_alternative<vpl::MapType>(type.node)) text = "map";
  return type.optional ? text + "?" : text;
}

/// The events that a program declares, with inherited fields.
Result<std::vector<workloads::EventSchema>> declared_events(const std::string& path, const catalog::Catalog& catalog) {
  VARPULIS_TRY(const std::string text, read_program(path));
  if (sql::is_sql(text))
    return Error(
        ErrorCode::unsupported,
        fmt::format("{} is SQL, which declares no events. Hint: pass a VPL file with `event` declarations", path));
  Diagnostics diagnostics;
  const vpl::Program program = vpl::parse(
      text, {.file = 0, .is_operator = [&](std::string_view name) { return catalog.find_operator(name) != nullptr; }},
      diagnostics);
  if (diagnostics.has_errors()) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} has syntax errors. Hint: run `varpulis check {}` for details", path, path));
  }
  std::vector<workloads::EventSchema> schemas;
  for (const vpl::Statement& statement : program.statements) {
    const auto* event = std::get_if<vpl::EventDeclaration>(&statement.node);
    if (event == nullptr) continue;
    workloads::EventSchema schema{.name = event->name.text, .fields = {}};
    if (event->extends) {
      for (const workloads::EventSchema& base : schemas) {
        if (base.name == event->extends->text) schema.fields = base.fields;
      }
    }
    for (const vpl::Field& field : event->fields) schema.fields.emplace_back(field.name.text, type_text(field.type));
    schemas.push_back(std::move(schema));
  }
  if (schemas.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} declares no events. Hint: add an `event` declaration, or use "
                             "--schema instead of --program",
                             path));
  return schemas;
}

Result<std::unique_ptr<workloads::Workload>> choose_workload(const Invocation& invocation, const Session& session) {
  const workloads::WorkloadOptions options{.seed = static_cast<std::uint64_t>(invocation.integer("seed")),
                                           .anomaly_rate = invocation.real("anomaly-rate")};
  if (invocation.has("program")) {
    VARPULIS_TRY(std::vector<workloads::EventSchema> schemas,
                 declared_events(invocation.text("program"), session.catalog));
    return workloads::make_declared_workload(std::move(schemas), options);
  }
  return workloads::make_workload(invocation.has("workload") ? invocation.text("workload") : invocation.text("schema"),
                                  options);
}

workloads::EventFormat format_of(std::string_view name) {
  if (name == "evt") return workloads::EventFormat::evt;
  return name == "json" ? workloads::EventFormat::json : workloads::EventFormat::jsonl;
}

Result<int> run(const Invocation& invocation, Session& session) {
  const int sources =
      (invocation.has("schema") ? 1 : 0) + (invocation.has("workload") ? 1 : 0) + (invocation.has("program") ? 1 : 0);
  if (sources > 1)
    return usage_error(session, "--schema, --workload and --program cannot be used together. Hint: specify only one");
  VARPULIS_TRY(std::unique_ptr<workloads::Workload> chosen, choose_workload(invocation, session));
  workloads::Workload& workload = *chosen;

  const auto rate = static_cast<std::uint64_t>(invocation.integer("rate"));
  const auto duration_ns = static_cast<__int128>(invocation.duration_ns("duration"));
  const std::uint64_t count = invocation.has("count") ? static_cast<std::uint64_t>(invocation.integer("count"))
                                                      : static_cast<std::uint64_t>(duration_ns * rate / ns_per_s);
  const workloads::EventFormat format = format_of(invocation.text("format"));
  const bool paced = invocation.has("realtime");
  session.error.write(fmt::format("Generating {} events at {} per second ...\n", count, rate));
  session.error.flush();

  const auto start = std::chrono::steady_clock::now();
  std::uint64_t made = 0, anomalies = 0;
  std::string line;
  if (format == workloads::EventFormat::json) session.out.write("[");
  while (made < count && session.out.is_open() && !session.interrupted) {
    workloads::GeneratedEvent event = workload.next();
    event.time.ns = static_cast<std::int64_t>(static_cast<__int128>(made) * ns_per_s / rate);
    if (paced) {
      const auto due = start + std::chrono::nanoseconds(event.time.ns);
      if (due > std::chrono::steady_clock::now()) {
        session.out.flush();
        std::this_thread::sleep_until(due);
      }
    }
    line.clear();
    if (format == workloads::EventFormat::json) line += made == 0 ? "\n" : ",\n";
    append_event(line, event, format);
    if (format != workloads::EventFormat::json) line += '\n';
    if (!session.out.write(line)) break;
    ++made;
    anomalies += event.is_anomaly ? 1 : 0;
  }
  if (format == workloads::EventFormat::json) session.out.write("\n]\n");
  session.out.flush();
  session.error.write(fmt::format("Generated {} events, {} of them anomalies.\n", made, anomalies));
  return exit_fine;
}

}  // namespace

Command gen_command() {
  return {.name = "gen",
          .aliases = {"generate"},
          .summary = "Generate events from a schema, a benchmark workload or a program's declarations",
          .description =
              "The same seed produces the same events. Timestamps start at the Unix epoch (1970) and follow the rate "
              "exactly; --realtime also "
              "writes the events at that rate.\n\n"
              "Schemas: climate (a building with three zones), fraud (payments and logins), iot (factory sensors), "
              "sysmon (process and network "
              "records), trading (prices). Workload W1 is a stock ticker whose price cycles from 40 to 139.",
          .examples = {{"run a program on payments, 1% of them fraudulent",
                        "varpulis gen --schema fraud --anomaly-rate 0.01 --count 10000 | varpulis run -f rules.vpl"},
                       {"generate a million benchmark events", "varpulis gen --workload W1 --count 1000000 > w1.jsonl"},
                       {"generate ten events per second in real time",
                        "varpulis gen --schema iot --rate 10 --duration 1m --realtime"}},
          .options = {{.name = "schema",
                       .kind = ValueKind::choice,
                       .value_name = "NAME",
                       .default_value = "iot",
                       .summary = "Built-in event schema",
                       .choices = workloads::schema_names()},
                      {.name = "workload",
                       .kind = ValueKind::choice,
                       .value_name = "NAME",
                       .summary = "Benchmark workload to generate instead of a schema",
                       .choices = workloads::workload_names()},
                      {.name = "program",
                       .letter = 'p',
                       .kind = ValueKind::file,
                       .summary = "Program whose declared event types are generated, with random field values"},
                      {.name = "rate",
                       .letter = 'r',
                       .kind = ValueKind::integer,
                       .default_value = "1000",
                       .summary = "Events per second of event time",
                       .minimum = 1,
                       .maximum = 1'000'000'000},
                      {.name = "duration",
                       .letter = 'd',
                       .kind = ValueKind::duration,
                       .value_name = "TIME",
                       .default_value = "60s",
                       .summary = "Span of event time to generate, such as 90s, 5m, 2h or a number of seconds"},
                      {.name = "count",
                       .letter = 'n',
                       .kind = ValueKind::integer,
                       .summary = "Number of events, instead of a duration"},
                      {.name = "anomaly-rate",
                       .aliases = {"inject"},
                       .kind = ValueKind::real,
                       .value_name = "FRACTION",
                       .default_value = "0.05",
                       .summary = "Fraction of events that are anomalies, from 0 to 1",
                       .minimum = 0,
                       .maximum = 1},
                      {.name = "seed", .kind = ValueKind::integer, .default_value = "1", .summary = "Random seed"},
                      {.name = "format",
                       .kind = ValueKind::choice,
                       .value_name = "FORMAT",
                       .default_value = "jsonl",
                       .summary = "Output format",
                       .choices = {"jsonl", "json", "evt"}},
                      {.name = "realtime", .summary = "Write events in real time, at the pace of their timestamps"}},
          .failure = "the --program file cannot be read",
          .run = &run};
}

}  // namespace varpulis::app
