// The part that asks PostgreSQL: the first row of a query with the key as a bound parameter.
#include "clients/database/database_sink.h"
#include "clients/database/database_source.h"
#include "clients/postgresql/postgresql_cells.h"
#include "clients/postgresql/postgresql_change_source.h"
#include "clients/postgresql/postgresql_connection.h"
#include "clients/postgresql/postgresql_session.h"

namespace varpulis::clients {
namespace {

using Clock = PostgresConnection::Clock;
using End = PostgresConnection::End;

class Lookups {
 public:
  Lookups(const Settings& settings, const varpulis_egress* egress) : connection_(Address(settings), Egress(egress)), query_(settings.get("query")) {}

  varpulis_outcome request(const varpulis_key& key, std::int64_t timeout_ms, Answer answer) {
    // No text of PostgreSQL has such a byte, and the library would read the key up to there.
    if (std::string_view(key.text.data, key.text.size).find('\0') != std::string_view::npos) return varpulis_missing;
    const Clock::time_point deadline = Clock::now() + std::chrono::milliseconds(timeout_ms);
    connection_.set_deadline(deadline);
    const bool was_connected = connection_.is_open();
    if (!was_connected) {
      if (const varpulis_outcome outcome = connect(timeout_ms, answer); outcome != varpulis_found) return outcome;
    }
    const varpulis_outcome outcome = ask(key, answer);
    // The server may have closed a connection that lay idle.
    if (outcome != varpulis_failed || !was_connected || connection_.is_open() || Clock::now() >= deadline) return outcome;
    const varpulis_outcome again = connect(timeout_ms, answer);
    return again == varpulis_found ? ask(key, answer) : again;
  }

 private:
  varpulis_outcome connect(std::int64_t timeout_ms, Answer answer) {
    switch (connection_.connect("SET statement_timeout = " + std::to_string(timeout_ms))) {
      case End::fine: return varpulis_found;
      case End::timed_out: return varpulis_timed_out;
      case End::failed: break;
    }
    return answer.failed(connection_.cause());
  }

  varpulis_outcome ask(const varpulis_key& key, Answer answer) {
    const std::string text = key.kind == varpulis_key_real ? number_text(key.real) : std::string(key.text.data, key.text.size);
    const char* const value = text.c_str();
    // Without a type the server takes the one that the query asks for.
    if (PQsendQueryParams(connection_.get(), query_.c_str(), 1, nullptr, &value, nullptr, nullptr, 0) == 0) return lost(answer);
    PostgresConnection::Result rows;
    if (!connection_.take_result(rows)) {
      connection_.close();
      return varpulis_timed_out;
    }
    if (rows == nullptr || PQstatus(connection_.get()) == CONNECTION_BAD) return lost(answer);
    switch (PQresultStatus(rows.get())) {
      case PGRES_TUPLES_OK: break;
      case PGRES_COMMAND_OK: return varpulis_missing;
      default: {
        const char* const code = PQresultErrorField(rows.get(), PG_DIAG_SQLSTATE);
        return code != nullptr && std::string_view(code) == "57014" ? varpulis_timed_out : answer.failed(PostgresConnection::cause_of(rows.get()));
      }
    }
    if (PQntuples(rows.get()) == 0) return varpulis_missing;
    Json fields = Json::object();
    for (int column = 0; column < PQnfields(rows.get()); ++column) {
      const std::string_view cell(PQgetvalue(rows.get(), 0, column), static_cast<std::size_t>(PQgetlength(rows.get(), 0, column)));
      const Oid type = PQftype(rows.get(), column);
      fields[PQfname(rows.get(), column)] =
          PQgetisnull(rows.get(), 0, column) != 0
              ? Json()
              : annotated(kind_of_column(type), lookup_cell(type, cell, PQfmod(rows.get(), column)));
    }
    return answer.found(as_answer(fields));
  }

  /// The next request makes a new connection.
  varpulis_outcome lost(Answer answer) {
    connection_.lose();
    return answer.failed(connection_.cause());
  }

  PostgresConnection connection_;
  std::string query_;
};

constexpr varpulis_lookup_client client = lookup_client<Lookups>();
constexpr varpulis_connector database_connector = {.source = &source_client<SourceOf<PostgresSession>>,
                                                   .sink = &sink_client<SinkOf<PostgresSession>>,
                                                   .reach = &reach_database<PostgresSession>};
constexpr varpulis_connector changes_connector = {
    .source = &source_client<ChangeSource>,
    .sink = nullptr,
    .reach =
        [](const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to) {
          return detail::give(ChangeSource::reach(Settings(settings->settings, settings->count), Host(*host)), take,
                              to);
        },
};

}  // namespace
}  // namespace varpulis::clients

extern "C" const varpulis_lookup_client* varpulis_lookup_2() { return &varpulis::clients::client; }

extern "C" const varpulis_connector* varpulis_connector_4(varpulis_text type) {
  const std::string_view name = varpulis::clients::view(type);
  return name == "database"       ? &varpulis::clients::database_connector
         : name == "postgres_cdc" ? &varpulis::clients::changes_connector
                                  : nullptr;
}
