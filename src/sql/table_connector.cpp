#include "sql/table_connector.h"

#include <cctype>
#include <charconv>
#include <set>

#include "base/split.h"
#include "base/time.h"
#include "sql/codes.h"
#include "sql/flow.h"
#include "sql/option_values.h"
#include "sql/table_columns.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// Empty if the table lacks it.
std::string_view option_of(const TableDefinition& table, std::string_view key) {
  const auto found = std::ranges::find(table.options.rbegin(), table.options.rend(), key, &TableOption::key);
  return found == table.options.rend() ? std::string_view() : found->value;
}

std::string_view value_format_of(const TableDefinition& table) {
  const std::string_view format = option_of(table, "value.format");
  return format.empty() ? option_of(table, "format") : format;
}

bool is_change_format(std::string_view format) {
  return format.starts_with("debezium-") || is_among(format, {"canal-json", "maxwell-json", "ogg-json"});
}

/// Takes the options of one table that have a counterpart. The first one that prevents a connector is the obstacle.
class ConnectorMapping {
 public:
  ConnectorMapping(const TableDefinition& table, TableRole role)
      : table_(table), is_source_(role == TableRole::source), at_(table.name.at) {}

  std::optional<TableConnector> run(Diagnostics& diagnostics) {
    const std::string_view type = take("connector");
    format_ = value_format_of(table_);
    taken_.insert({"format", "value.format"});
    if (type == "filesystem") map_filesystem();
    else map_kafka(type == "upsert-kafka");
    if (!obstacle_.empty()) {
      report_ignored(diagnostics, Severity::warning, at_,
                     fmt::format("table `{}` is {}, because {}", table_.name.text,
                                 is_source_ ? "read from the program's input" : "printed", obstacle_),
                     "change its options; docs/guide/flink-sql.md lists the supported ones");
      return std::nullopt;
    }
    if (is_source_) set("type_field", "none");
    report_other_options(diagnostics);
    if (!is_source_ && !result_.key.empty() && (result_.key.size() > 1 || option_of(table_, "key.format") != "raw")) {
      report_ignored(diagnostics, Severity::warning, at_,
                     fmt::format("the message keys of table `{}` are written as plain text", table_.name.text),
                     "consumers must read them with 'key.format' = 'raw'");
    }
    return std::move(result_);
  }

 private:
  void map_kafka(bool is_upsert) {
    declare("kafka");
    require("properties.bootstrap.servers", "brokers");
    map_topic();
    if (is_upsert && table_.primary_key.empty()) prevent("upsert-kafka needs a PRIMARY KEY");
    map_security();
    map_message_format();
    map_key(is_upsert);
    copy("properties.client.id", "client_id");
    if (is_source_) return map_consumer(is_upsert);
    map_headers();
    copy("properties.compression.type", "compression_type");
    copy("sink.transactional-id-prefix", "transactional_id");
    if (take("sink.delivery-guarantee") == "exactly-once" || take("sink.semantic") == "exactly-once")
      set("exactly_once", nodes::boolean(true, at_));
  }

  void map_topic() {
    if (is_source_ && option_of(table_, "topic").empty() && !option_of(table_, "topic-pattern").empty()) {
      result_.topic = fmt::format("^(?:{})$", take("topic-pattern"));  // Flink matches the whole name
      return set("topic", result_.topic);
    }
    require("topic", "topic");
    result_.topic = take("topic");
    if (result_.topic.find(';') != std::string::npos) prevent("a list of topics is not supported; use 'topic-pattern'");
  }

  void map_headers() {
    for (const ColumnDefinition& column : table_.columns) {
      if (column.kind == ColumnDefinition::Kind::metadata && column.metadata_key == "headers" && !column.is_virtual)
        return set("headers", column.name.text);
    }
  }

  void map_security() {
    std::string protocol(take("properties.security.protocol"));
    for (char& c : protocol) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if (!protocol.empty()) set("security_protocol", protocol);
    map_sign_in();
    if (option_of(table_, "properties.ssl.truststore.type") != "PEM") return;
    take("properties.ssl.truststore.type");
    copy("properties.ssl.truststore.location", "ca_file");
  }

  void map_sign_in() {
    const std::string_view login = take("properties.sasl.jaas.config");
    std::string_view handler = take("properties.sasl.login.callback.handler.class");
    if (const std::string_view other = take("properties.sasl.client.callback.handler.class"); handler.empty())
      handler = other;
    std::string_view mechanism = take("properties.sasl.mechanism");
    if (handler.ends_with("IAMOAuthBearerLoginCallbackHandler")) mechanism = "AWS_MSK_IAM";
    if (!mechanism.empty()) set("sasl_mechanism", mechanism);
    if (mechanism == "OAUTHBEARER") return map_oauth(login);
    for (const NamedValue& each : login_values(login)) {
      const std::string_view value = login.substr(each.begin, each.end - each.begin);
      if (is_among(each.name, {"username", "password"})) set(each.name, value);
      // Ignoring them would sign in with another identity.
      if (is_among(each.name, {"awsRoleArn", "awsProfileName"}))
        prevent(fmt::format("`{}` in 'properties.sasl.jaas.config' is not supported", each.name));
    }
  }

  /// As in Kafka's Java client, a property overrides the JAAS option.
  void map_oauth(std::string_view login) {
    const std::vector<NamedValue> values = login_values(login);
    const auto value_of = [login](const NamedValue& each) { return login.substr(each.begin, each.end - each.begin); };
    const auto map = [&](std::string_view property, std::string_view option, std::string_view parameter) {
      std::string_view value = take(fmt::format("properties.sasl.oauthbearer.{}", property));
      const auto found = std::ranges::find(values, option, &NamedValue::name);
      if (value.empty() && found != values.end()) value = value_of(*found);
      if (!value.empty()) set(parameter, value);
    };
    copy("properties.sasl.oauthbearer.token.endpoint.url", "sasl_oauthbearer_token_endpoint_url");
    map("client.credentials.client.id", "clientId", "sasl_oauthbearer_client_id");
    map("client.credentials.client.secret", "clientSecret", "sasl_oauthbearer_client_secret");
    map("scope", "scope", "sasl_oauthbearer_scope");
    constexpr std::string_view prefix = "extension_";
    std::string extensions;
    for (const NamedValue& each : values) {
      if (!each.name.starts_with(prefix)) continue;
      extensions += fmt::format("{}{}=", extensions.empty() ? "" : ",", each.name.substr(prefix.size()));
      for (const char c : value_of(each)) extensions += c == ',' ? std::string("\\,") : std::string(1, c);
    }
    if (!extensions.empty()) set("sasl_oauthbearer_extensions", extensions);
  }

  void map_consumer(bool is_upsert) {
    copy("properties.group.id", "group_id");
    copy("properties.isolation.level", "isolation_level");
    if (!is_among(take("scan.bounded.mode"), {"", "unbounded"})) prevent("'scan.bounded.mode' is not supported");
    const std::string_view mode = is_upsert ? "earliest-offset" : take("scan.startup.mode");
    if (is_among(mode, {"", "group-offsets"})) {
      if (take("properties.auto.offset.reset") == "earliest") set("auto_offset_reset", "earliest");
    } else if (mode == "earliest-offset") {
      set("auto_offset_reset", "earliest");
      if (!is_upsert) set_start_time("0");  // overrides the offsets of the group, as in Flink
    } else if (mode == "timestamp") {
      set_start_time(take("scan.startup.timestamp-millis"));
    } else if (mode != "latest-offset") {
      prevent(fmt::format("the startup mode '{}' is not supported", mode));
    }
  }

  void set_start_time(std::string_view digits) {
    std::int64_t ms = -1;
    const char* const end = std::from_chars(digits.data(), digits.data() + digits.size(), ms).ptr;
    if (ms < 0 || ms > INT64_MAX / ns_per_ms || end != digits.data() + digits.size())
      return prevent(fmt::format("'{}' is not a valid 'scan.startup.timestamp-millis'", digits));
    set("start_time", format_time(EventTime{ms * ns_per_ms}));
  }

  void map_message_format() {
    if (is_source_ && is_among(format_, {"debezium-json", "debezium-avro-confluent"})) {
      if (table_.primary_key.empty()) prevent("change events need a PRIMARY KEY");
      take_of_format("schema-include");
      set("envelope", "debezium");
      if (format_ == "debezium-json") return;
    } else if (format_ != "avro-confluent") {
      return map_text_format();
    }
    set("format", "avro");
    std::string_view url = take_of_format("url");
    if (url.empty()) url = take_of_format("schema-registry.url");
    if (url.empty()) prevent(fmt::format("'{}.url' is missing", format_));
    set("schema_registry", url);
    if (const std::string_view subject = take_of_format("subject"); !subject.empty()) set("schema_subject", subject);
    take_of_format("basic-auth.credentials-source");
    const std::string_view user = take_of_format("basic-auth.user-info");
    if (user.empty()) return;
    const std::size_t colon = std::min(user.find(':'), user.size());
    set("schema_registry_username", user.substr(0, colon));
    set("schema_registry_password", user.substr(std::min(colon + 1, user.size())));
  }

  void map_text_format() {
    if (!is_among(format_, {"json", "csv"})) return prevent(fmt::format("the format '{}' is not supported", format_));
    set("format", format_);
    take_of_format("ignore-parse-errors");  // bad records are always counted and skipped
    const bool is_iso = take_of_format("timestamp-format.standard") == "ISO-8601";
    result_.time_text = is_iso ? TableConnector::TimeText::iso : TableConnector::TimeText::sql;
    if (format_ == "json") return;
    std::string_view delimiter = take_of_format("field-delimiter");
    if (delimiter.empty()) delimiter = ",";
    if (delimiter == "\\t") delimiter = "\t";
    if (delimiter != "," && !(is_source_ && is_among(delimiter, {";", "|", "\t"})))
      prevent(fmt::format("the field delimiter '{}' is not supported", delimiter));
    if (!is_source_ && result_.declaration.type.text == "file") return;  // it writes a header
    std::vector<std::string_view> names;
    for (const ColumnDefinition& column : table_.columns) {
      if (column.kind == ColumnDefinition::Kind::physical) names.emplace_back(column.name.text);
    }
    if (names.empty()) prevent("the format 'csv' needs a list of columns");
    set("columns", fmt::format("{}", fmt::join(names, delimiter)));
  }

  void map_key(bool is_upsert) {
    std::vector<Identifier> key = is_upsert ? table_.primary_key : std::vector<Identifier>();
    for (const std::string_view name : split_at(take("key.fields"), ';')) {
      if (!name.empty()) key.push_back({.text = std::string(name), .at = at_});
    }
    for (Identifier& name : key) {
      const ColumnDefinition* const column = table_.find(name);
      if (column != nullptr && !column->is_virtual) name = column->name;
      else if (!table_.columns.empty()) prevent(fmt::format("its key `{}` is not a stored column", name.text));
    }
    const bool is_raw = take("key.format") == "raw" && key.size() == 1;
    const bool is_only_in_key = take("value.fields-include") == "EXCEPT_KEY" && !key.empty();
    if (is_only_in_key && (format_ != "json" || (is_source_ && !is_raw)))
      prevent("'EXCEPT_KEY' needs a 'raw' key and a 'json' value");
    if (is_source_ && !is_only_in_key) return;
    if (!is_source_ && !key.empty()) set("key", key.size() == 1 ? key.front().text : joined_key_field);
    result_.key = std::move(key);
  }

  void map_filesystem() {
    declare("file");
    std::string path(take("path"));
    if (path.starts_with("file://")) path.erase(0, std::string_view("file://").size());
    else if (path.starts_with("file:")) path.erase(0, std::string_view("file:").size());
    if (path.empty()) prevent("'path' is missing");
    if (const std::size_t end = path.find("://"); end != std::string::npos)
      prevent(fmt::format("the file system '{}' is not supported", path.substr(0, end)));
    if (table_.is_partitioned) prevent("PARTITIONED BY is not supported for files");
    if (is_among(format_, {"parquet", "avro"})) set("format", format_);
    else map_text_format();
    // Flink reads and writes directories, which have no extension.
    const bool is_directory = path.find_first_of(".*", path.rfind('/') + 1) == std::string::npos;
    if (is_directory) {
      while (path.ends_with('/')) path.pop_back();
      path += is_source_ ? "/*" : fmt::format("/part-0.{}", format_);
    }
    set("path", path);
  }

  void report_other_options(Diagnostics& diagnostics) const {
    std::set<std::string_view> others;
    for (const TableOption& option : table_.options) {
      if (!taken_.contains(option.key)) others.insert(option.key);
    }
    if (others.empty()) return;
    report_ignored(diagnostics, Severity::note, at_,
                   fmt::format("ignoring options of table `{}`: '{}'", table_.name.text, fmt::join(others, "', '")));
  }

  /// The name is part of file names and of the default consumer group.
  void declare(std::string_view type) {
    std::string name = fmt::format("{}_{}", table_.name.text, type);
    std::ranges::replace_if(name, [](char c) { return c > 0 && std::isalnum(c) == 0; }, '_');
    result_.declaration.name = {std::move(name), at_};
    result_.declaration.type = {std::string(type), at_};
  }

  std::string_view take(std::string_view key) {
    taken_.emplace(key);
    return option_of(table_, key);
  }

  /// `json.option` or `value.json.option`
  std::string_view take_of_format(std::string_view option) {
    const std::string_view plain = take(fmt::format("{}.{}", format_, option));
    const std::string_view of_value = take(fmt::format("value.{}.{}", format_, option));
    return of_value.empty() ? plain : of_value;
  }

  void copy(std::string_view key, std::string_view parameter) {
    if (const std::string_view value = take(key); !value.empty()) set(parameter, value);
  }

  void require(std::string_view key, std::string_view parameter) {
    if (option_of(table_, key).empty()) prevent(fmt::format("'{}' is missing", key));
    copy(key, parameter);
  }

  void set(std::string_view parameter, std::string_view text) { set(parameter, nodes::text(std::string(text), at_)); }
  void set(std::string_view parameter, vpl::Expression value) {
    result_.declaration.parameters.push_back(nodes::argument(std::string(parameter), std::move(value)));
  }

  void prevent(std::string cause) {
    if (obstacle_.empty()) obstacle_ = std::move(cause);
  }

  const TableDefinition& table_;
  bool is_source_;
  SourceSpan at_;
  std::string_view format_;
  std::set<std::string, std::less<>> taken_;
  std::string obstacle_;
  TableConnector result_{.declaration = {}};
};

/// Empty if the connector has no such field.
std::string metadata_field(const TableConnector& connector, std::string_view key) {
  if (connector.declaration.type.text == "file") return key == "file.path" ? "_topic" : "";
  return is_among(key, {"topic", "partition", "offset", "headers"}) ? fmt::format("_{}", key) : "";
}

/// Whether the rows keep the timestamp of their message as their time.
bool has_message_time(const TableDefinition& table, const ColumnDefinition& column) {
  const ColumnDefinition* const field = table.find({.text = "timestamp", .is_quoted = true});
  if (field != nullptr && field->kind == ColumnDefinition::Kind::physical) return false;
  return !is_change_format(value_format_of(table)) &&
         (!table.watermark || table.find(table.watermark->column) == &column);
}

}  // namespace

void report_ignored(Diagnostics& diagnostics, Severity severity, SourceSpan at, std::string message,
                    std::string_view help) {
  Diagnostic& found = diagnostics.warning(code::ignored, at, std::move(message));
  found.severity = severity;
  found.help = help;
}

bool names_supported_connector(const TableDefinition& table) {
  return is_among(option_of(table, "connector"), {"kafka", "upsert-kafka", "filesystem"});
}

bool is_changelog_table(const TableDefinition& table) {
  const std::string_view type = option_of(table, "connector");
  return !table.primary_key.empty() &&
         (type == "upsert-kafka" || type.ends_with("-cdc") || is_change_format(value_format_of(table)));
}

std::optional<TableConnector> table_connector(const TableDefinition& table, TableRole role, bool uses_files,
                                              Diagnostics& diagnostics) {
  if (names_supported_connector(table))
    return uses_files ? std::nullopt : ConnectorMapping(table, role).run(diagnostics);
  const std::string_view type = option_of(table, "connector");
  if (type.empty() || (type == "print" && role == TableRole::sink)) return std::nullopt;
  report_ignored(diagnostics, Severity::note, table.name.at,
                 fmt::format("connector '{}' is not available, so table `{}` is {}", type, table.name.text,
                             role == TableRole::source ? "read from the program's input" : "printed"),
                 role == TableRole::source && !uses_files ? "pass its rows in a file on the command line" : "");
  return std::nullopt;
}

Expression source_value(const TableDefinition& table, const ColumnDefinition& column, const TableConnector* connector,
                        Diagnostics& diagnostics) {
  const Identifier& name = column.name;
  if (connector == nullptr) return field_reference(name.text, name.at);
  if (column.kind == ColumnDefinition::Kind::physical) {
    const bool is_key = !connector->key.empty() && connector->key.front().text == name.text;
    return field_reference(is_key ? "_key" : name.text, name.at);
  }
  if (std::string field = metadata_field(*connector, column.metadata_key); !field.empty())
    return field_reference(std::move(field), name.at);
  const bool is_timestamp = column.metadata_key == "timestamp" && connector->declaration.type.text == "kafka";
  if (is_timestamp && has_message_time(table, column)) return row_time_call(name.at);
  report_ignored(
      diagnostics, Severity::warning, name.at,
      fmt::format("column `{}` is NULL, because the metadata '{}' is not available", name.text, column.metadata_key),
      is_timestamp ? "the message timestamp is available only if the rows have no other time"
                   : "Kafka provides 'topic', 'partition', 'offset', 'headers' and 'timestamp'");
  return {.at = name.at};
}

}  // namespace varpulis::sql
