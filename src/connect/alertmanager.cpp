// alertmanager: alerts for Prometheus Alertmanager, API v2. live/alertmanager_port.h adds their times and resends them.
#include <map>

#include "base/json_writer.h"
#include "catalog/alert.h"
#include "catalog/alert_envelope.h"
#include "connect/http_sink.h"
#include "connect/note.h"
#include "connect/parameters.h"
#include "connect/reach.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

/// Sorted, so that equal sets have equal JSON.
using AlertLabels = std::map<std::string, std::string>;

catalog::ConnectorSettings alertmanager_as_http(catalog::ConnectorSettings settings) {
  constexpr std::string_view path = "/api/v2/alerts";
  for (auto& [name, value] : settings.parameters) {
    if (name != "url" || value.kind() != data::Kind::text) continue;
    std::string url(value.as_text());
    url.erase(url.find_last_not_of('/') + 1);
    if (url.find(path) == std::string::npos) url += path;
    value = data::Value::text(std::move(url));
  }
  return settings;
}

/// Alertmanager rejects an alert unless each name matches [a-zA-Z_][a-zA-Z0-9_]*.
std::string valid_label_name(std::string_view given) {
  const auto is_numeral = [](char c) { return c >= '0' && c <= '9'; };
  std::string name = given.empty() || is_numeral(given.front()) ? "_" : "";
  for (const char c : given) name += is_numeral(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ? c : '_';
  return name;
}

void add_alert_labels(AlertLabels& labels, const data::Value& map) {
  if (map.kind() != data::Kind::map) return;
  for (const auto& [name, value] : map.as_map().entries()) {
    if (!value.is_absent()) labels[std::string(name)] = data::display(value);
    else if (valid_label_name(name) != name) labels.try_emplace(std::string(name));  // it still collides
  }
}

/// Names that would become equal get their original bytes as a suffix. Alertmanager accepts UTF-8 only from 0.27.
AlertLabels with_valid_label_names(const AlertLabels& labels) {
  std::map<std::string, std::size_t> uses;
  for (const auto& [given, value] : labels) ++uses[valid_label_name(given)];
  AlertLabels renamed;
  for (const auto& [given, value] : labels) {
    std::string name = valid_label_name(given);
    if (name != given && uses[name] > 1) {
      name += '_';
      for (const char c : given) name += fmt::format("{:02x}", static_cast<unsigned char>(c));
      while (!uses.try_emplace(name, 1).second) name += '_';
    }
    renamed[name] = value;
  }
  return renamed;
}

JsonObject alert_labels_json(const AlertLabels& labels) {
  JsonObject json;
  for (const auto& [name, value] : with_valid_label_names(labels)) {
    if (!value.empty()) json.set(name, value);
  }
  return json;
}

class AlertmanagerRecords {
 public:
  explicit AlertmanagerRecords(const catalog::ConnectorSettings& settings) {
    if (const data::Value* const given = settings.find("labels")) add_alert_labels(labels_, *given);
    if (const data::Value* const given = settings.find("annotations")) add_alert_labels(annotations_, *given);
  }

  void operator()(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) const {
    for (std::size_t i = begin; i < begin + count; ++i) lines += record(rows, i) + '\n';
  }

 private:
  [[nodiscard]] std::string record(const data::Rows& rows, std::size_t i) const {
    const auto cell = [&](std::string_view column_name) {
      const data::Column* const column = rows.batch->find(column_name);
      return column == nullptr ? data::Value() : column->value(rows.row(i));
    };
    const bool is_named = rows.type_of(i) == "alert" && !cell("name").is_absent();
    const std::string name = is_named ? data::display(cell("name")) : std::string(rows.type_of(i));
    const std::string key = cell("key").is_absent() ? std::string() : data::display(cell("key"));

    AlertLabels labels = labels_, annotations = annotations_;
    labels.try_emplace("severity", catalog::AlertSeverity::of(rows, i).text());
    add_alert_labels(labels, cell("labels"));
    labels["alertname"] = name;
    labels["key"] = key;
    annotations.try_emplace("summary", note_of(rows, i).text);
    annotations.try_emplace("event_time", format_time(rows.time(i)));
    add_alert_labels(annotations, cell("annotations"));

    JsonObject json;
    json.set("labels", alert_labels_json(labels)).set("annotations", alert_labels_json(annotations));
    return json.text();
  }

  AlertLabels labels_, annotations_;
};

Result<void> check_alertmanager(const catalog::ConnectorSettings& settings) {
  const auto invalid = [&](std::string_view name, std::string_view wanted, std::string_view example) {
    return Error(ErrorCode::invalid_argument, fmt::format("`{0}` must be {1}, got `{2}`. Hint: write `{0}: {3}`", name,
                                                          wanted, data::display(*settings.find(name)), example));
  };
  for (const std::string_view name : {"labels", "annotations"}) {
    if (const data::Value* const given = settings.find(name); given != nullptr && given->kind() != data::Kind::map)
      return invalid(name, "a map", "{team: \"ops\"}");
  }
  if (const data::Value* const interval = settings.find("resend_interval")) {
    constexpr auto second = static_cast<std::uint64_t>(ns_per_s);
    if (interval->kind() != data::Kind::duration || interval->as_duration() < second ||
        interval->as_duration() > 86'400 * second)
      return invalid("resend_interval", "a duration from 1s to 1d", "1m");
  }
  return {};
}

Result<std::unique_ptr<catalog::Sink>> open_alertmanager(const catalog::ConnectorSettings& settings,
                                                         const catalog::SinkHost& host) {
  constexpr std::size_t alerts_per_request = 64;
  VARPULIS_CHECK(check_alertmanager(settings));
  return open_http_array_sink(alertmanager_as_http(settings), host, AlertmanagerRecords(settings), alerts_per_request);
}

constexpr catalog::SinkSupport alertmanager_sinks = {
    .target = &target_of_http,
    .open = &open_alertmanager,
    .batch_bytes = 0,
    .check = &check_alertmanager,
    .tells_people = true,
    .has_one_topic = true,
    .row_id = "their labels",
};

}  // namespace

catalog::ConnectorDescriptor alertmanager_connector() {
  using catalog::ParameterKind;
  return {
      .name = catalog::alertmanager_type,
      .parameters = {required(setting("url", ParameterKind::text, "Base URL of Alertmanager.")),
                     setting("labels", ParameterKind::constant,
                             "Map of labels for all alerts, such as `{team: \"ops\"}`."),
                     setting("annotations", ParameterKind::constant, "Map of annotations for all alerts."),
                     setting("resend_interval", ParameterKind::duration,
                             "Interval at which open alerts are resent. An alert expires after four intervals without "
                             "that. Default: 1 minute."),
                     setting("username", ParameterKind::text, "User name for basic authentication."),
                     secret("password", "Password for basic authentication."), secret("token", "Bearer token."),
                     setting("headers", ParameterKind::text, "Additional request headers, one `Name: value` per line."),
                     setting("timeout", ParameterKind::duration, "Response timeout. Default: 5 seconds."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store.")),
                     names_file(setting("certificate_file", ParameterKind::text, "Client certificate file for mTLS.")),
                     names_file(
                         setting("key_file", ParameterKind::text, "Private key file of the client certificate."))},
      .plain_texts = {"token", "headers"},
      .summary = "Sends alerts to Prometheus Alertmanager, and resends them until they are resolved.",
      .example = "connector OnCall = alertmanager(url: \"http://localhost:9093\")",
      .is_source = false,
      .sinks = &alertmanager_sinks,
      .test = [](const catalog::ConnectorSettings& settings,
                 catalog::ConnectorUse use) { return reach_url(settings, use); },
  };
}

}  // namespace varpulis::connect
