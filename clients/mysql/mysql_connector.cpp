// What the part for MySQL and MariaDB offers for `.from` and `.to`.
#include "clients/database/database_sink.h"
#include "clients/database/database_source.h"
#include "clients/mysql/mysql_session.h"

namespace varpulis::clients {
namespace {

constexpr varpulis_connector database = {.source = &source_client<SourceOf<MysqlSession>>, .sink = &sink_client<SinkOf<MysqlSession>>, .reach = &reach_database<MysqlSession>};

}  // namespace
}  // namespace varpulis::clients

extern "C" const varpulis_connector* varpulis_connector_2(varpulis_text type) {
  return varpulis::clients::view(type) == "database" ? &varpulis::clients::database : nullptr;
}
