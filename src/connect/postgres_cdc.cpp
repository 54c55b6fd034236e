// postgres_cdc: changes of PostgreSQL tables, by logical replication.
#include "connect/loaded_connector.h"
#include "connect/loaded_source.h"
#include "connect/parameters.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view part = "postgresql";

constexpr catalog::SourceSupport sources = {
    .open = [](const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) { return open_loaded_source(part, subscriptions, host); },
    .matches = nullptr,
    .recurrence = [](const catalog::ConnectorSettings&) { return catalog::Recurrence::once_until_confirmed; },
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor postgres_cdc_connector() {
  return {
      .name = "postgres_cdc",
      .parameters = {required(source_only("host", ParameterKind::text, "Host name or IP address of the server.")),
                     setting("port", ParameterKind::integer, "Port. Default: 5432."),
                     required(source_only("dbname", ParameterKind::text, "Database.")),
                     setting("user", ParameterKind::text, "Name of a role with the REPLICATION attribute."),
                     secret("password", "Password."),
                     source_only("table", ParameterKind::text,
                                 "Table whose changes become events of the type before `.from`. Default: derived "
                                 "from an event type that names the table and operation, such as `orders.INSERT`."),
                     setting("slot_name", ParameterKind::text,
                             "Replication slot, created if missing. Default: `varpulis_<name>`."),
                     setting("publication", ParameterKind::text,
                             "Publication, created if missing. Default: `varpulis_<name>`."),
                     setting("sslmode", ParameterKind::text,
                             "TLS mode: disable, prefer, require, or verify-full, which also verifies the "
                             "server's identity. Default: prefer."),
                     names_file(
                         setting("ca_file", ParameterKind::text, "File of trusted CA certificates for verify-full."))},
      .plain_texts = {"dbname", "user", "table", "slot_name", "publication", "sslmode"},
      .summary = "Change data capture (CDC) from PostgreSQL tables through logical replication.",
      .example = "connector Changes = postgres_cdc(host: \"localhost\", dbname: \"plant\")",
      .is_sink = false,
      .sources = &sources,
      .gives_rows = true,
      .test = [](const catalog::ConnectorSettings& settings,
                 catalog::ConnectorUse) { return reach_by_part(part, settings); },
  };
}

}  // namespace varpulis::connect
