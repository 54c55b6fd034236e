// What the part for SQLite offers for `.from` and `.to`.
#include "clients/database/database_sink.h"
#include "clients/database/database_source.h"
#include "clients/sqlite/sqlite_session.h"

namespace varpulis::clients {
namespace {

constexpr varpulis_connector database = {.source = &source_client<SourceOf<SqliteSession>>, .sink = &sink_client<SinkOf<SqliteSession>>, .reach = &reach_database<SqliteSession>};

}  // namespace
}  // namespace varpulis::clients

extern "C" const varpulis_connector* varpulis_connector_2(varpulis_text type) {
  return varpulis::clients::view(type) == "database" ? &varpulis::clients::database : nullptr;
}
