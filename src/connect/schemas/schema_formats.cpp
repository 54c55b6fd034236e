#include "connect/schemas/schema_formats.h"

#include <algorithm>

#include "catalog/secret.h"
#include "connect/loaded_lookup.h"
#include "connect/parameters.h"
#include "connect/row_format.h"
#include "connect/schemas/tagged_rows.h"
#include "data/fingerprint.h"
#include "formats/core_formats.h"

namespace varpulis::connect {
namespace {

constexpr auto text_kind = catalog::ParameterKind::text;

constexpr catalog::ConnectorParameter schema_parameters[] = {
    anywhere("schema_registry", text_kind, "URL of a schema registry with the Confluent API."),
    setting("schema_registry_username", text_kind, "User name or API key for the schema registry."),
    secret("schema_registry_password", "Password or API secret for the schema registry."),
    names_file(setting("schema_registry_ca_file", text_kind,
                       "File of CA certificates for the schema registry. Default: the system trust store.")),
    names_file(
        setting("schema_registry_certificate_file", text_kind, "Client certificate file for the schema registry.")),
    names_file(setting("schema_registry_key_file", text_kind, "Private key file of that client certificate.")),
    names_file(
        anywhere("schema", text_kind, "For avro and protobuf: an `.avsc` file, a `.proto` file or a descriptor set.")),
    anywhere("message", text_kind, "For protobuf: the message type in the schema. Default: the first."),
    anywhere("schema_subject", text_kind, "Subject in the schema registry. Default: `<topic>-value`."),
    source_only("envelope", text_kind, "debezium: each message is a change event, and its row becomes the event."),
};

/// Stands in for the formats with schemas, whose messages the wrapping sink encodes.
const codec::FormatRegistry& tagged_formats() {
  static const codec::FormatRegistry formats = [] {
    codec::FormatRegistry all = codec::core_formats();
    all.add({.name = "avro",
             .aliases = {"protobuf"},
             .summary = {},
             .make_writer = [](auto /*columns*/) { return make_tagged_writer(); },
             .writes_lines = true});
    return all;
  }();
  return formats;
}

}  // namespace

void add_schema_parameters(catalog::ConnectorDescriptor& descriptor) {
  for (const catalog::ConnectorParameter& each : schema_parameters) {
    descriptor.parameters.push_back(each);
    if (each.with_files == nullptr && each.name != "schema_registry") descriptor.plain_texts.push_back(each.name);
  }
}

catalog::ConnectorSettings without_schema_parameters(catalog::ConnectorSettings settings) {
  std::erase_if(settings.parameters, [](const auto& given) {
    return std::ranges::count(schema_parameters, given.first, &catalog::ConnectorParameter::name) > 0;
  });
  return settings;
}

Result<catalog::ConnectorSettings> inner_sink_settings(const catalog::ConnectorSettings& settings) {
  catalog::ConnectorSettings inner = without_schema_parameters(settings);
  const codec::FormatDescriptor* const format = row_format(settings);
  if (format == nullptr || format->schemas == nullptr) return inner;
  if (settings.find("schema") == nullptr && settings.find("schema_registry") == nullptr)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the format {} needs a schema. Hint: set `schema_registry` or `schema`", format->name));
  inner.formats = &tagged_formats();
  return inner;
}

std::string schema_mark(const catalog::ConnectorSettings& settings) {
  const std::string_view format = text_of(settings, "format");
  if (tagged_formats().find(format, codec::FormatUse::sink) != tagged_formats().all().back()) return {};
  std::string given = catalog::without_secrets(nullptr, {}, text_of(settings, "schema_registry"));
  const std::string_view path = text_of(settings, "schema");
  // A restore moves the directory of a tenant's files.
  const std::size_t inside = path.find(catalog::tenant_files_name);
  data::append_bytes(given, inside == std::string_view::npos ? path : path.substr(inside));
  for (const char* const name : {"message", "schema_subject"}) data::append_bytes(given, text_of(settings, name));
  return fmt::format(" {}", data::fingerprint(given));
}

}  // namespace varpulis::connect
