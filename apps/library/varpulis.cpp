// The public interface over the internal one: values are converted at the border, events collected into epochs.
#include "varpulis/varpulis.h"
#include "live/sql_tables.h"

#include "data/epoch_builder.h"
#include "data/text.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "library/builtin_catalog.h"
#include "library/credential_reference.h"
#include "library/embedding.h"
#include "live/deployment.h"
#include "os/text_file.h"

namespace varpulis {
namespace {

data::Value to_internal(const Value& value);

data::Value to_internal(const Fields& fields) {
  data::Map map;
  map.reserve(fields.size());
  for (const auto& [name, entry] : fields) map.set(name, to_internal(entry));
  return data::Value::map(std::move(map));
}

data::Value to_internal(const Value& value) {
  struct Convert {
    data::Value operator()(Null) const { return data::Value::null(); }
    data::Value operator()(bool of) const { return data::Value::boolean(of); }
    data::Value operator()(std::int64_t of) const { return data::Value::integer(of); }
    data::Value operator()(double of) const { return data::Value::real(of); }
    data::Value operator()(const std::string& of) const { return data::Value::text(of); }
    data::Value operator()(Timestamp of) const { return data::Value::timestamp({of.ns}); }
    data::Value operator()(Duration of) const { return data::Value::duration(of.ns); }
    data::Value operator()(const Array& of) const {
      data::Array elements;
      for (const Value& element : of) elements.push_back(to_internal(element));
      return data::Value::array(std::move(elements));
    }
    data::Value operator()(const Fields& of) const { return to_internal(of); }
  };
  return std::visit(Convert{}, value.of);
}

Value to_public(const data::Value& value) {
  switch (value.kind()) {
    case data::Kind::missing:
    case data::Kind::null: return {};
    case data::Kind::boolean: return value.as_boolean();
    case data::Kind::integer: return value.as_integer();
    case data::Kind::real: return value.as_real();
    case data::Kind::text: return std::string(value.as_text());
    case data::Kind::timestamp: return Timestamp{value.as_time().ns};
    case data::Kind::duration: return Duration{value.as_duration()};
    case data::Kind::array: {
      Array elements;
      for (const data::Value& element : value.as_array()) elements.push_back(to_public(element));
      return elements;
    }
    case data::Kind::map: {
      Fields fields;
      for (const auto& [name, entry] : value.as_map().entries()) fields.emplace_back(name, to_public(entry));
      return fields;
    }
  }
  return {};
}

Event to_public(const data::Rows& rows, std::size_t i) {
  Event event{.type = std::string(rows.type_of(i)), .time_ns = rows.time(i).ns, .fields = {}};
  const std::uint32_t row = rows.row(i);
  rows.batch->for_each_field(row, [&](std::size_t column) {
    event.fields.emplace_back(rows.batch->schema->name(column), to_public(rows.batch->columns[column]->value(row)));
  });
  return event;
}

Problem to_public(const Diagnostic& diagnostic, const vpl::SourceMap& sources) {
  const vpl::Position place = sources.position(diagnostic.at.file, diagnostic.at.begin);
  return {.code = diagnostic.code,
          .is_error = diagnostic.severity == Severity::error,
          .message = diagnostic.message,
          .file = sources.name(diagnostic.at.file),
          .line = place.line,
          .column = place.column,
          .help = diagnostic.help};
}

}  // namespace

std::vector<StreamChange> to_public(const std::vector<plan::StreamChange>& changes) {
  std::vector<StreamChange> result;
  for (const plan::StreamChange& change : changes) {
    // The enumerators are in the same order.
    result.push_back({.stream = change.stream, .state = static_cast<StreamChange::State>(change.fate), .reasons = change.reasons});
  }
  return result;
}

void HandlerSink::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (!handlers.output) return;
  for (std::size_t i = begin; i < begin + count; ++i) handlers.output(to_public(rows, i));
}

void HandlerSink::print(std::string_view line) {
  if (handlers.print) handlers.print(line);
}

void HandlerSink::log(catalog::LogLevel level, std::string_view stream, std::string_view line) {
  if (handlers.print) handlers.print(fmt::format("[{}] [{}] {}", catalog::name(level), stream, line));
}

void HandlerSink::alert(std::string_view stream, std::string_view message, std::string_view /*webhook*/) {
  if (handlers.print) handlers.print(fmt::format("ALERT [{}] {}", stream, message));
  if (handlers.alert) handlers.alert(stream, message, next_severity_.text());
}

void HandlerSink::warning(std::string_view stream, std::string_view message) {
  if (handlers.warning) handlers.warning(stream, mask_process_secrets(message));
}

const Value* Event::find(std::string_view name) const {
  for (const auto& [field, value] : fields) {
    if (field == name) return &value;
  }
  return nullptr;
}

std::string Event::json() const {
  data::JsonLosses losses;  // a non-finite float is null in JSON
  const char* const prefix_type = find("event_type") != nullptr ? "{\"_event_type\": " : "{\"event_type\": ";
  std::string out = prefix_type;
  data::append_json_text(out, type);
  out += find("timestamp") != nullptr ? ", \"_timestamp\": \"" : ", \"timestamp\": \"";
  append_time(out, {time_ns});
  out += '"';
  for (const auto& [name, value] : fields) {
    out += ", ";
    data::append_json_text(out, name);
    out += ": ";
    data::append_json(out, to_internal(value), losses);
  }
  return out += '}';
}

Program::Result Program::compile(std::string text, std::string name) {
  auto compiled = std::make_shared<Compiled>(Compiled{.catalog = builtin_catalog()});
  engine::CompileOptions options;
  options.outside = process_credentials();
  options.read_file = [](const std::string& path) { return os::read_file(path); };
  engine::Compilation compilation = engine::compile(std::move(name), std::move(text), compiled->catalog, options);
  Result result;
  for (const Diagnostic& diagnostic : compilation.diagnostics.all()) {
    result.problems.push_back(to_public(diagnostic, compilation.sources));
  }
  if (compilation.plan) {
    compiled->plan = std::move(compilation.plan);
    for (std::uint32_t file = 0; file < compilation.sources.size(); ++file)
      compiled->files.files.push_back(
          {.name = compilation.sources.name(file), .text = std::string(compilation.sources.text(file))});
    result.program = Program(std::move(compiled));
  }
  return result;
}

struct Engine::Implementation final : HandlerSink {
  Implementation(std::shared_ptr<const Program::Compiled> from, Handlers to, const EngineOptions& settings)
      : HandlerSink(std::move(to)),
        compiled(std::move(from)),
        options(settings),
        deployment(std::make_unique<engine::Engine>(
                       compiled->plan, engine::EngineOptions{.seed = settings.seed, .function_limits = {}}, *this),
                   {}, {}) {}

  void write(std::size_t sink, const data::Rows& rows, std::size_t, std::size_t count) override {
    if (handlers.warning && !compiled->plan->sinks[sink].for_alerts) {  // alerts were printed
      handlers.warning(
          *rows.type,
          fmt::format(
              "{} rows for connector '{}' were not sent, because Engine does not open connectors. Hint: use LiveEngine",
              count, compiled->plan->sinks[sink].connector));
    }
  }

  void add_event(const Event& event) {
    const std::optional<EventTime> time = time_of(event);
    if (!time) return;
    data::EpochBuilder& builder = deployment.builder();
    data::TypeBuilder& type = builder.type(event.type);
    for (const auto& [name, value] : event.fields) {
      if (data::ColumnBuilder* column = type.field(name)) column->value(type.row(), to_internal(value));
    }
    builder.end_event(type, *time);
  }

  /// No result: the event is rejected, because it has neither the time column of its table nor a time of its own.
  std::optional<EventTime> time_of(const Event& event) {
    const EventTime given{event.time_ns};
    if (!compiled->plan->sql.needs_time_order) return given;
    data::Map fields;
    for (const auto& [name, value] : event.fields) fields.set(name, to_internal(value));
    const auto time = live::time_in_column(*compiled->plan, event.type, fields);
    if (time.ok()) return time->value_or(given);
    const bool is_rejected = event.time_ns == 0;
    if (is_rejected ? rejected[event.type]++ == 0 : types_with_invalid_times.insert(event.type).second)
      warning(event.type,
              fmt::format(
                  "{}, so the event {}. Hint: set the column to a timestamp, or select another one in the query",
                  time.error().message(), is_rejected ? "is rejected" : "keeps the time with which it was submitted"));
    return is_rejected ? std::nullopt : std::optional(given);
  }

  void finish() {
    deployment.finish();
    for (const auto& [type, count] : std::exchange(rejected, {})) {
      if (count > 1) warning(type, fmt::format("{} events without a valid time column were rejected", count));
    }
  }

  std::shared_ptr<const Program::Compiled> compiled;
  EngineOptions options;
  live::Deployment deployment;
  std::set<std::string> types_with_invalid_times;
  std::map<std::string, std::uint64_t> rejected;  // by type
};

Engine::Engine(const Program& program, Handlers handlers, EngineOptions options)
    : implementation_(std::make_unique<Implementation>(program.compiled_, std::move(handlers), options)) {}
Engine::~Engine() = default;
Engine::Engine(Engine&&) noexcept = default;
Engine& Engine::operator=(Engine&&) noexcept = default;

void Engine::feed(const Event& event) {
  live::Deployment& deployment = implementation_->deployment;
  data::EpochBuilder& builder = deployment.builder();
  implementation_->add_event(event);
  if (builder.positions() >= implementation_->options.batch_events) deployment.feed();
}

void Engine::feed_batch(const std::vector<Event>& events) {
  live::Deployment& deployment = implementation_->deployment;
  const plan::Plan& plan = *implementation_->compiled->plan;
  const std::size_t events_max =
      engine::EpochSize::for_streams(plan.stages.size()).at_most(engine::epoch_events_max(plan)).next();
  for (const Event& event : events) {
    implementation_->add_event(event);
    if (deployment.builder().positions() >= events_max || deployment.builder().full()) deployment.feed();
  }
  deployment.feed();
}

void Engine::flush() { implementation_->deployment.feed(); }

void Engine::finish() { implementation_->finish(); }

std::string Engine::save() {
  flush();
  return implementation_->deployment.engine().save();
}

std::optional<std::string> Engine::load(std::string_view snapshot, std::vector<StreamChange>* changes) {
  if (const auto loaded = implementation_->deployment.load(snapshot); !loaded.ok()) return loaded.error().message();
  if (changes != nullptr) *changes = to_public(implementation_->deployment.resumed().changes);
  return std::nullopt;
}

std::optional<std::string> Engine::reload(const Program& program, std::vector<StreamChange>* changes) {
  flush();
  const auto reloaded = implementation_->deployment.reload(program.compiled_->plan);
  if (!reloaded) return reloaded.error().message();
  implementation_->compiled = program.compiled_;
  if (changes != nullptr) *changes = to_public(*reloaded);
  return std::nullopt;
}

std::optional<std::string> Engine::set_variable(std::string_view name, const Value& value) {
  flush();
  if (const auto set = implementation_->deployment.engine().set_variable(name, to_internal(value)); !set.ok()) return set.error().message();
  return std::nullopt;
}

}  // namespace varpulis
