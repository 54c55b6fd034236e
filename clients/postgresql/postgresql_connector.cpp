// What the part for PostgreSQL offers for `.from` and `.to`.
#include "clients/database/database_sink.h"
#include "clients/database/database_source.h"
#include "clients/postgresql/postgresql_change_source.h"
#include "clients/postgresql/postgresql_session.h"

namespace varpulis::clients {
namespace {

constexpr varpulis_connector database = {.source = &source_client<SourceOf<PostgresSession>>, .sink = &sink_client<SinkOf<PostgresSession>>, .reach = &reach_database<PostgresSession>};
constexpr varpulis_connector changes = {
    .source = &source_client<ChangeSource>,
    .sink = nullptr,
    .reach = [](const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to) {
      return detail::give(ChangeSource::reach(Settings(settings->settings, settings->count), Host(*host)), take, to);
    },
};

}  // namespace
}  // namespace varpulis::clients

extern "C" const varpulis_connector* varpulis_connector_2(varpulis_text type) {
  const std::string_view name = varpulis::clients::view(type);
  return name == "database" ? &varpulis::clients::database : name == "postgres_cdc" ? &varpulis::clients::changes : nullptr;
}
