#include "apps/varpulis/server/server_telemetry.h"

#include <charconv>

#include "apps/varpulis/cli/version.h"
#include "server/measurements.h"

namespace varpulis::app {
namespace {

constexpr std::string_view endpoint_variable = "OTEL_EXPORTER_OTLP_ENDPOINT", interval_variable = "OTEL_METRIC_EXPORT_INTERVAL";
constexpr std::chrono::seconds last_records_limit{3};

Result<std::int64_t> metrics_interval(const Environment& environment) {
  const std::string text = environment(interval_variable).value_or("");
  if (text.empty()) return std::chrono::nanoseconds(telemetry::Exporter::metrics_interval).count();
  std::int64_t milliseconds = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), milliseconds);
  if (failure != std::errc() || end != text.data() + text.size() || milliseconds < 1) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("{} must be a positive integer number of milliseconds, got `{}`", interval_variable, text));
  }
  return milliseconds * ns_per_ms;
}

std::array<std::uint64_t, 2> seed_by(const tenancy::Chance& chance) {
  std::array<std::uint8_t, 16> bytes{};
  chance(bytes);
  std::array<std::uint64_t, 2> seed{};
  for (std::size_t i = 0; i < bytes.size(); ++i) seed[i / 8] = seed[i / 8] << 8U | bytes[i];
  return seed;
}

Result<telemetry::LogFilter> filter_of(const Invocation& invocation) {
  Result<telemetry::LogFilter> filter = telemetry::LogFilter::parse(invocation.text("log-level"));
  if (!filter) return Error(ErrorCode::invalid_argument, fmt::format("--log-level: {}", filter.error().message()));
  return filter;
}

}  // namespace

std::vector<Option> telemetry_options() {
  return {
      {.name = "metrics",
       .summary = "Also serve /metrics, /health and /ready on a separate port, without authentication"},
      {.name = "metrics-port",
       .kind = ValueKind::integer,
       .value_name = "N",
       .default_value = "9090",
       .summary = "Port for --metrics; 0 selects a free port",
       .minimum = 0,
       .maximum = 65535},
      {.name = "metrics-bind",
       .kind = ValueKind::text,
       .value_name = "ADDRESS",
       .default_value = "127.0.0.1",
       .summary = "Listen address for --metrics. Any client that can connect sees all metrics, including tenant, "
                  "pipeline and event names"},
      {.name = "log-level",
       .kind = ValueKind::text,
       .value_name = "LEVELS",
       .default_value = "info,http=warn",
       .environment = "VARPULIS_LOG_LEVEL",
       .summary = "Log level (trace, debug, info, warn, error or off), with optional overrides per component; "
                  "http=info logs every request"},
      {.name = "log-format",
       .kind = ValueKind::choice,
       .value_name = "FORMAT",
       .default_value = "text",
       .environment = "VARPULIS_LOG_FORMAT",
       .summary = "Log format",
       .choices = {"text", "json"}},
      {.name = "otel-endpoint",
       .kind = ValueKind::text,
       .value_name = "URL",
       .environment = endpoint_variable,
       .summary = "URL of an OpenTelemetry collector that receives traces, metrics and logs over OTLP/HTTP. Other "
                  "OTEL_* variables also apply"},
  };
}

Result<std::unique_ptr<ServerTelemetry>> ServerTelemetry::open(const Invocation& invocation, Session& session, Clock& clock, net::Loop& loop, const tenancy::Chance& chance) {
  std::unique_ptr<ServerTelemetry> all(new ServerTelemetry(clock));
  VARPULIS_TRY(telemetry::LogFilter filter, filter_of(invocation));
  const auto lookup = [&](std::string_view name) { return name == endpoint_variable && invocation.has("otel-endpoint") ? invocation.text("otel-endpoint") : session.environment(name); };
  VARPULIS_TRY(const std::optional<telemetry::OtlpSettings> settings, telemetry::OtlpSettings::read(lookup));
  VARPULIS_TRY(all->metrics_interval_, metrics_interval(session.environment));
  all->writer_ = std::make_unique<LogWriter>(session.error, [own = all.get()](std::uint64_t lines) {
    own->log_->write(telemetry::LogLevel::warn, "log",
                     "log lines were dropped because standard error is read too slowly. Hint: check the log "
                     "collector, or use a less verbose --log-level",
                     {{"lines", static_cast<std::int64_t>(lines)}});
  });
  if (settings) {
    const auto tell = [own = all.get()](std::string_view trouble) { own->log_->write(telemetry::LogLevel::warn, "telemetry", trouble); };
    all->exporter_ = std::make_unique<telemetry::Exporter>(loop, *settings, version(), clock, tell);
    all->tracer_ = std::make_unique<telemetry::Tracer>(*all->exporter_, clock, settings->sampler, seed_by(chance));
  } else {
    all->tracer_ = std::make_unique<telemetry::Tracer>();
  }
  const telemetry::LogFormat format = invocation.text("log-format") == "json" ? telemetry::LogFormat::json : telemetry::LogFormat::text;
  all->log_ = std::make_unique<telemetry::Log>(
      clock, telemetry::Log::Options{.filter = std::move(filter), .format = format, .write = [writer = all->writer_.get()](std::string_view line) { writer->add(line); }, .also = all->exporter_.get()});
  return all;
}

void ServerTelemetry::finish() {
  if (exporter_) exporter_->finish(last_records_limit);
  if (writer_) writer_->flush();
}

ServerTelemetry::~ServerTelemetry() {
  if (exporter_) exporter_->finish(last_records_limit);
  // Nothing that still speaks may use what goes now.
  if (log_) log_->change(telemetry::LogFilter(telemetry::LogLevel::off));
  exporter_.reset();
  writer_.reset();
}

Result<void> ServerTelemetry::change(const Invocation& invocation) {
  VARPULIS_TRY(telemetry::LogFilter filter, filter_of(invocation));
  log_->change(std::move(filter));
  return {};
}

void ServerTelemetry::watch(server::Services& services) {
  services.reports.tell(log_.get(), tracer_.get());
  services.programs.log_to(*log_);
  if (exporter_) services.exports = [exporter = exporter_.get()] { return exporter->numbers(); };
}

void ServerTelemetry::look_after(server::Services& services) {
  if (!exporter_ || clock_.now() < metrics_at_) return;
  metrics_at_ = clock_.now() + metrics_interval_;
  const server::Measurements all = server::measure(services, {});
  exporter_->add_metrics(all.programs, all.process);
}

}  // namespace varpulis::app
