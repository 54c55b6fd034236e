#include "interactive/session.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include <nlohmann/json.hpp>

#include "base/digits.h"
#include "data/json_tree.h"
#include "data/members.h"
#include "engine/compile.h"
#include "input/ordering.h"
#include "input/reader.h"
#include "interactive/written_program.h"
#include "live/input_declarations.h"
#include "live/program_text.h"
#include "live/sql_tables.h"
#include "os/text_file.h"
#include "scenario/literal.h"
#include "sql/translate.h"
#include "telemetry/topology.h"
#include "vpl/render_text.h"

namespace varpulis::interactive {
namespace {

using Json = InteractiveSession::Json;

constexpr std::int64_t passed_seconds_max = 24 * 60 * 60;  // at once
constexpr std::int64_t generator_interval = 50 * ns_per_ms;
constexpr std::uint64_t generated_at_once_max = 100'000;  // after a delay; the rest is skipped

std::string text_in(const Json& command, const char* name) {
  const auto found = command.find(name);
  return found != command.end() && found->is_string() ? found->get<std::string>() : std::string();
}

/// The fields of a row, as outputs have them.
Json fields_of(const data::Rows& rows, std::size_t i) {
  Json fields = Json::object();
  const std::uint32_t row = rows.row(i);
  rows.batch->for_each_field(row, [&](std::size_t column) {
    const std::string text = json_text_of(rows.batch->columns[column]->value(row));
    fields[std::string(rows.batch->schema->name(column))] = data::ordered_json_tree(text);
  });
  return fields;
}

/// Of the first event in a file; none: it has none, or cannot be read twice.
std::optional<EventTime> first_time(const codec::ReaderOptions& input) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(input.path, error)) return std::nullopt;
  const Result<std::unique_ptr<codec::EventReader>> file = codec::open_reader(input);
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  if (!file || !(*file)->read(builder, 1) || builder.clock() == EventTime::min()) return std::nullopt;
  return builder.clock();
}

}  // namespace

struct InteractiveSession::Command {
  std::string_view name;
  void (*run)(InteractiveSession& session, const Json& command);
};

const std::vector<InteractiveSession::Command>& InteractiveSession::commands() {
  using Self = InteractiveSession;
  static const std::vector<Command> all = {
      {"advance",
       [](Self& self, const Json& command) {
         const double seconds = command.value("seconds", 0.0);
         if (!(seconds > 0) || !(seconds <= passed_seconds_max))
           return self.refuse(fmt::format("`seconds` must be greater than 0 and at most {} (one day), got {}",
                                          passed_seconds_max, seconds));
         self.pass(std::llround(seconds * 1e9));
       }},
      {"append_vpl",
       [](Self& self, const Json& command) {
         const std::string added = text_in(command, "vpl");
         if (sql::is_sql(self.source_) || sql::is_sql(added))
           return self.refuse("SQL cannot be edited one statement at a time. Hint: load the whole program");
         self.use(with_statements(self.source_, added, self.catalog_));
       }},
      {"generate", [](Self& self, const Json& command) { self.begin_generating(command); }},
      {"get_metrics", [](Self& self, const Json&) { self.tell_numbers(); }},
      {"get_source", [](Self& self, const Json&) { self.answer_({{"type", "source"}, {"vpl", self.source_}}); }},
      {"get_streams", [](Self& self, const Json&) { self.tell_streams(); }},
      {"get_topology",
       [](Self& self, const Json&) {
         Json topology = self.plan_ == nullptr ? Json{{"nodes", Json::array()}, {"edges", Json::array()}} : telemetry::topology(*self.plan_, self.deployment_->engine().statistics());
         self.answer_({{"type", "topology"}, {"nodes", std::move(topology["nodes"])}, {"edges", std::move(topology["edges"])}});
       }},
      {"inject",
       [](Self& self, const Json& command) {
         const std::string type = text_in(command, "event_type"), text = command.value("data", Json::object()).dump();
         std::string_view rest = text;
         Result<data::Map> fields = scenario::parse_fields(rest);
         if (type.empty())
           return self.refuse(
               "`inject` is missing `event_type`. Hint: set it to the name of an event type, such as \"Reading\"");
         if (!fields) return self.refuse(fmt::format("invalid `data` in `inject`: {}", fields.error().message()));
         self.inject({.type = type, .fields = std::move(*fields)});
       }},
      {"inject_file",
       [](Self& self, const Json& command) {
         if (!self.may_use_files()) return;
         if (const Result<FileRead> read = self.inject_file(text_in(command, "path")); !read)
           self.refuse(read.error().message());
       }},
      {"load_file",
       [](Self& self, const Json& command) {
         if (!self.may_use_files()) return;
         Result<std::string> text = live::read_program(text_in(command, "path"));
         if (!text) return self.refuse(text.error().message());
         self.use(std::move(*text));
       }},
      {"load_vpl", [](Self& self, const Json& command) { self.use(text_in(command, "vpl")); }},
      {"quit",
       [](Self& self, const Json&) {
         self.has_ended_ = true;
         self.answer_({{"type", "bye"}});
       }},
      {"save",
       [](Self& self, const Json& command) {
         if (!self.may_use_files()) return;
         const std::string path = text_in(command, "path");
         if (const Result<void> written = os::write_file(path, self.source_); !written)
           return self.refuse(written.error().message());
         self.answer_({{"type", "saved"}, {"path", path}, {"lines", std::ranges::count(self.source_, '\n')}});
       }},
      {"set_trace", [](Self& self, const Json& command) { self.traces_ = command.value("enabled", true); }},
      {"stop_generate",
       [](Self& self, const Json&) {
         self.tell_generator();
         self.generator_.reset();
       }},
      {"subscribe",
       [](Self& self, const Json& command) {
         const std::string stream = text_in(command, "stream");
         self.hears_nothing_ = false;
         self.unsubscribed_.erase(stream);
         if (stream.empty()) self.subscribed_.clear();
         else self.subscribed_.insert(stream);
       }},
      {"unsubscribe",
       [](Self& self, const Json& command) {
         const std::string stream = text_in(command, "stream");
         self.subscribed_.erase(stream);
         if (stream.empty()) self.subscribed_.clear();
         self.hears_nothing_ = stream.empty() || (self.hears_nothing_ && self.subscribed_.empty());
         if (!stream.empty()) self.unsubscribed_.insert(stream);
       }},
  };
  return all;
}

InteractiveSession::InteractiveSession(const catalog::Catalog& catalog, Clock& clock, Options options,
                                       std::function<void(const Json&)> answer)
    : catalog_(catalog), clock_(clock), options_(options), answer_(std::move(answer)), input_(clock_) {
  answer_({{"type", "ready"}, {"version", VARPULIS_VERSION}});
}

InteractiveSession::~InteractiveSession() = default;

void InteractiveSession::refuse(std::string_view message) { answer_({{"type", "error"}, {"message", message}}); }

bool InteractiveSession::may_use_files() {
  if (!options_.uses_files)
    refuse(
        "file access is disabled in this session. Hint: use `load_vpl` and `inject` to send programs and events, and "
        "`get_source` to retrieve the program");
  return options_.uses_files;
}

void InteractiveSession::take(const Json& command) {
  const std::string name = command.is_object() ? text_in(command, "cmd") : std::string();
  const auto known = std::ranges::find(commands(), name, &Command::name);
  if (known != commands().end()) return known->run(*this, command);
  std::vector<std::string_view> names;
  for (const Command& each : commands()) names.push_back(each.name);
  refuse(fmt::format("`cmd` must be one of {}; got {}", fmt::join(names, ", "),
                     name.empty() ? "none" : fmt::format("`{}`", name)));
}

void InteractiveSession::use(std::string source) {
  engine::CompileOptions options;
  options.purpose = sema::Purpose::simulate;
  options.input_ends = false;
  if (options_.uses_files) options.read_file = live::read_program;
  else
    options.outside.file = [](std::string_view /*path*/) -> Result<std::string> {
      return Error(ErrorCode::permission_denied,
                   "file access is disabled in this session. Hint: send the program or the events inline");
    };
  engine::Compilation compilation = engine::compile("typed.vpl", source, catalog_, options);
  if (compilation.plan == nullptr) return refuse(vpl::render_text(compilation.diagnostics, compilation.sources, {}));
  if (!options_.uses_files && !compilation.plan->lookups.empty())
    return refuse(
        "external lookups are disabled in this session. Hint: remove "
        "`.enrich` from the program");
  for (const Diagnostic& each : compilation.diagnostics.all()) tell("warning", "", each.help.empty() ? each.message : fmt::format("{}; {}", each.message, each.help));
  std::vector<plan::StreamChange> changes;
  if (deployment_ == nullptr) {
    begin(compilation.plan);
    for (const plan::Stage& stage : compilation.plan->stages) changes.push_back({.stream = stage.name, .fate = plan::StreamChange::Fate::is_new, .reasons = {}});
  } else {
    Result<std::vector<plan::StreamChange>> reloaded = deployment_->reload(compilation.plan);
    if (!reloaded) return refuse(reloaded.error().message());
    changes = std::move(*reloaded);
  }
  plan_ = std::move(compilation.plan);
  source_ = std::move(source);
  Json streams = Json::array(), added = Json::array(), removed = Json::array(), preserved = Json::array();
  for (const plan::Stage& stage : plan_->stages) streams.push_back(stage.name);
  for (const plan::StreamChange& each : changes) {
    using Fate = plan::StreamChange::Fate;
    // What begins anew is another stream under the same name.
    if (each.fate == Fate::is_new || each.fate == Fate::begins_anew) added.push_back(each.stream);
    if (each.fate == Fate::is_gone || each.fate == Fate::begins_anew) removed.push_back(each.stream);
    if (each.fate == Fate::unchanged || each.fate == Fate::goes_on) preserved.push_back(each.stream);
  }
  answer_({{"type", "loaded"}, {"streams", std::move(streams)}, {"added", std::move(added)}, {"removed", std::move(removed)}, {"preserved", std::move(preserved)}});
}

void InteractiveSession::begin(std::shared_ptr<const plan::Plan> plan) {
  engine::EngineOptions options;
  options.stage_observer = this;
  options.idle_timeout = ns_per_ms;  // what is typed comes when it is typed
  auto engine = std::make_unique<engine::Engine>(std::move(plan), options, static_cast<engine::OutputSink&>(*this));
  live::Deployment::Options running{.answers_at_once = true, .is_live = true, .reads_everything = options_.keeps_history};
  if (options_.keeps_history) running.before_epoch = [this](const data::Epoch& epoch) { history_.add(epoch); };
  history_ = {};
  deployment_ = std::make_unique<live::Deployment>(std::move(engine), live::Surroundings{.clock = &clock_}, std::move(running));
}

Result<InteractiveSession::FileRead> InteractiveSession::inject_file(const std::string& path) {
  codec::ReaderOptions input{.path = path, .text = {}, .formats = &catalog_.formats()};
  if (plan_ && !plan_->sql.tables.empty()) live::use_declarations(input, *plan_);
  input.sql.is_partial = true;
  VARPULIS_TRY(std::unique_ptr<codec::EventReader> file,
               input.needs_time_order ? codec::open_ordered_reader(input) : codec::open_reader(input));
  if (deployment_ == nullptr) use("");
  if (const std::optional<EventTime> first = first_time(input); first && *first < deployment_->builder().clock()) {
    begin(plan_);
    tell("note", "", "stream state was reset because the file starts before the session's current time");
  }
  history_.keep_dates();
  const engine::Statistics before = deployment_->engine().statistics();
  input_.add(std::move(file));
  run();
  const engine::Statistics after = deployment_->engine().statistics();
  return FileRead{.events = after.events - before.events, .results = after.outputs - before.outputs};
}

void InteractiveSession::pass(std::int64_t time) {
  clock_.move(time);
  go_on();
}

void InteractiveSession::inject(TypedEvent event) {
  if (plan_ && !event.time) {
    const auto time = live::time_in_column(*plan_, event.type, event.fields);
    if (time.ok()) event.time = *time;
    else warning(event.type, time.error().message());
  }
  input_.add(std::move(event));
  run();
}

void InteractiveSession::run() {
  if (deployment_ == nullptr) use("");
  while (input_.is_waiting()) {
    const Result<live::Deployment::Step> step = deployment_->step(input_);
    if (!step) refuse(step.error().message());
  }
  const std::vector<codec::Finding> findings = input_.findings();
  for (; findings_told_ < findings.size(); ++findings_told_) tell("warning", "", findings[findings_told_].text);
}

void InteractiveSession::begin_generating(const Json& command) {
  const std::string schema = text_in(command, "schema");
  std::unique_ptr<workloads::Workload> workload;
  if (plan_ != nullptr) {
    const auto declared = std::ranges::find(plan_->events, schema, &sema::DeclaredEvent::name);
    if (declared != plan_->events.end())
      workload = workloads::make_declared_workload({{.name = declared->name, .fields = declared->fields}}, {});
  }
  if (workload == nullptr) workload = workloads::make_workload(schema, {});
  if (workload == nullptr)
    return refuse(fmt::format("`schema` must be a declared event type or one of {}; got `{}`",
                              fmt::join(workloads::schema_names(), ", "), schema));
  const double rate = command.value("rate", 1000.0), seconds = command.value("duration", 0.0);
  if (!(rate > 0) || !(rate <= 1e6))
    return refuse(fmt::format("`rate` must be greater than 0 and at most 1000000 events per second, got {}", rate));
  const std::int64_t now = clock_.now();
  generator_ = Generator{.workload = std::move(workload), .begun = now, .ends = seconds > 0 ? now + std::llround(seconds * 1e9) : INT64_MAX, .rate = rate};
  tell_generator();
}

void InteractiveSession::tell_generator() { answer_({{"type", "generator_status"}, {"running", generator_.has_value()}, {"generated", generator_ ? generator_->generated : 0}}); }

void InteractiveSession::go_on() {
  if (generator_) {
    const std::int64_t until = std::min(clock_.now(), generator_->ends);
    auto due = static_cast<std::uint64_t>(static_cast<double>(until - generator_->begun) / 1e9 * generator_->rate);
    if (due > generator_->generated + generated_at_once_max) {
      due = generator_->generated + generated_at_once_max;
      generator_->begun = until - std::llround(static_cast<double>(due) / generator_->rate * 1e9);
    }
    for (; generator_->generated < due; ++generator_->generated) {
      workloads::GeneratedEvent event = generator_->workload->next();
      input_.add(TypedEvent{.type = std::move(event.type), .fields = std::move(event.fields)});
    }
    run();
    if (clock_.now() >= generator_->ends) {
      const std::uint64_t generated = generator_->generated;
      generator_.reset();
      answer_({{"type", "generator_status"}, {"running", false}, {"generated", generated}});
    }
  }
  if (deployment_ == nullptr) return;
  const Result<live::Deployment::Step> step = deployment_->step(input_);
  if (!step) refuse(step.error().message());
}

std::optional<std::int64_t> InteractiveSession::wakes_at() const {
  std::optional<std::int64_t> next = deployment_ == nullptr ? std::nullopt : deployment_->wakes_at();
  if (generator_) next = std::min(next.value_or(INT64_MAX), clock_.now() + generator_interval);
  if (next) *next -= clock_.moved();
  return next;
}

void InteractiveSession::tell_numbers() {
  const engine::Statistics numbers = deployment_ == nullptr ? engine::Statistics() : deployment_->engine().statistics();
  answer_({{"type", "metrics"}, {"events_processed", numbers.events}, {"output_events", numbers.outputs}, {"streams_count", numbers.streams.size()}});
}

void InteractiveSession::tell_streams() {
  Json streams = Json::array();
  for (const plan::Stage& stage : plan_ == nullptr ? std::vector<plan::Stage>() : plan_->stages) {
    std::vector<std::string_view> inputs;
    for (const plan::Input& each : stage.inputs) inputs.push_back(each.type);
    streams.push_back({{"name", stage.name}, {"source", fmt::format("{}", fmt::join(inputs, ", "))}, {"ops_count", stage.operators.size()}});
  }
  answer_({{"type", "streams"}, {"streams", std::move(streams)}});
}

bool InteractiveSession::is_wanted(const std::string& stream) const {
  return !hears_nothing_ && !unsubscribed_.contains(stream) && (subscribed_.empty() || subscribed_.contains(stream));
}

void InteractiveSession::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  for (std::size_t i = begin; i < begin + count; ++i) {
    const std::string stream(rows.type_of(i));
    if (is_wanted(stream))
      answer_({{"type", "output"},
               {"stream", stream},
               {"event", fields_of(rows, i)},
               {"timestamp", format_time(rows.time(i))}});
  }
}

void InteractiveSession::write(std::size_t sink, const data::Rows& rows, std::size_t /*begin*/, std::size_t count) {
  if (plan_ != nullptr && sink < plan_->sinks.size() && !plan_->sinks[sink].for_alerts) {
    tell("sink", *rows.type,
         fmt::format("{} would be sent to the connector {}", counted(count, "row"), plan_->sinks[sink].connector));
  }
}

void InteractiveSession::tell(std::string_view kind, std::string_view stream, std::string_view detail) {
  answer_({{"type", "trace"}, {"entries", Json::array({{{"kind", kind}, {"stream", stream}, {"detail", detail}}})}});
}

void InteractiveSession::stage_entered(std::string_view stream, const data::Rows& rows) {
  if (traces_) tell("enter", stream, counted(rows.size(), "event"));
}

void InteractiveSession::operator_ran(std::string_view stream, std::string_view op, std::size_t rows_in, std::size_t rows_out) {
  if (traces_) tell("operator", stream, fmt::format("{}: {} in, {} out", op, rows_in, rows_out));
}

}  // namespace varpulis::interactive
