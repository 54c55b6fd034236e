// The part that asks MySQL and MariaDB: the first row of a query in which the key stands as a quoted text or a number.
#include <algorithm>
#include <chrono>

#include "clients/database/database_sink.h"
#include "clients/database/database_source.h"
#include "clients/mysql/mysql_cells.h"
#include "clients/mysql/mysql_connection.h"
#include "clients/mysql/mysql_session.h"

namespace varpulis::clients {
namespace {

using Clock = std::chrono::steady_clock;

/// What stands before, between and behind the places of `$1`: outside of texts, quoted names and comments.
std::vector<std::string> around_key(std::string_view query) {
  std::vector<std::string> pieces(1);
  const auto end_of = [&](std::size_t from, std::string_view end) {
    const std::size_t found = query.find(end, from);
    return found == std::string_view::npos ? query.size() : found + end.size();
  };
  for (std::size_t at = 0; at < query.size();) {
    const std::string_view rest = query.substr(at);
    if (rest.starts_with("$1")) {
      pieces.emplace_back();
      at += 2;
      continue;
    }
    std::size_t end = at + 1;
    if (rest.starts_with('#') || rest.starts_with("-- ") || rest.starts_with("--\t") || rest.starts_with("--\n")) {
      end = end_of(at, "\n");
    } else if (rest.starts_with("/*")) {
      end = end_of(at + 2, "*/");
    } else if (rest[0] == '\'' || rest[0] == '"' || rest[0] == '`') {
      // A doubled quote is the end of one text and the begin of the next.
      while (end < query.size() && query[end] != rest[0]) end += query[end] == '\\' && rest[0] != '`' ? 2U : 1U;
      end = std::min(end + 1, query.size());
    }
    pieces.back() += query.substr(at, end - at);
    at = end;
  }
  return pieces;
}

class Lookups {
 public:
  Lookups(const Settings& settings, const varpulis_egress* egress) : connection_(Address(settings), Egress(egress)), query_(around_key(settings.get("query"))) {}

  varpulis_outcome request(const varpulis_key& key, std::int64_t timeout_ms, Answer answer) {
    const Clock::time_point deadline = Clock::now() + std::chrono::milliseconds(timeout_ms);
    const bool was_connected = connection_.is_open();
    varpulis_outcome outcome = was_connected ? varpulis_found : connect(timeout_ms, answer);
    if (outcome == varpulis_found) outcome = ask(key, answer);
    // The server may have closed a connection that lay idle.
    if (outcome == varpulis_failed && was_connected && !connection_.is_open() && Clock::now() < deadline) {
      outcome = connect(timeout_ms, answer);
      if (outcome == varpulis_found) outcome = ask(key, answer);
    }
    return outcome == varpulis_failed && Clock::now() >= deadline ? varpulis_timed_out : outcome;
  }

 private:
  varpulis_outcome connect(std::int64_t timeout_ms, Answer answer) {
    const std::string cause = connection_.connect(timeout_ms);
    return cause.empty() ? varpulis_found : answer.failed(cause);
  }

  varpulis_outcome ask(const varpulis_key& key, Answer answer) {
    const std::string literal = literal_of(key);
    std::string query = query_.front();
    for (std::size_t i = 1; i < query_.size(); ++i) query += literal + query_[i];
    if (!connection_.run(query)) return failed(answer);
    const Handle<MYSQL_RES, &mysql_free_result> rows(mysql_store_result(connection_.get()));
    if (rows == nullptr) return mysql_errno(connection_.get()) == 0 ? varpulis_missing : failed(answer);
    const char* const* const row = mysql_fetch_row(rows.get());
    if (row == nullptr) return varpulis_missing;
    const unsigned long* const sizes = mysql_fetch_lengths(rows.get());
    const MYSQL_FIELD* const columns = mysql_fetch_fields(rows.get());
    Json fields = Json::object();
    for (unsigned i = 0; i < mysql_num_fields(rows.get()); ++i)
      fields[columns[i].name] = annotated(kind_of_column(columns[i]), mysql_cell(columns[i], row[i], sizes[i]));
    // CALL gives more than rows.
    while (mysql_next_result(connection_.get()) == 0) mysql_free_result(mysql_store_result(connection_.get()));
    return answer.found(as_answer(fields));
  }

  std::string literal_of(const varpulis_key& key) {
    if (key.kind == varpulis_key_integer) return std::to_string(key.integer);
    if (key.kind == varpulis_key_real) return number_text(key.real);
    return connection_.quoted({key.text.data, key.text.size});
  }

  varpulis_outcome failed(Answer answer) {
    constexpr unsigned statement_timeout = 1969, execution_timeout = 3024;
    const unsigned number = mysql_errno(connection_.get());
    if (number == statement_timeout || number == execution_timeout) return varpulis_timed_out;
    const std::string cause = mysql_error(connection_.get());
    if (MysqlConnection::is_broken(number)) connection_.close();
    return answer.failed(cause);
  }

  MysqlConnection connection_;
  std::vector<std::string> query_;
};

constexpr varpulis_lookup_client client = lookup_client<Lookups>();
constexpr varpulis_connector database_connector = {.source = &source_client<SourceOf<MysqlSession>>,
                                                   .sink = &sink_client<SinkOf<MysqlSession>>,
                                                   .reach = &reach_database<MysqlSession>};

}  // namespace
}  // namespace varpulis::clients

extern "C" const varpulis_lookup_client* varpulis_lookup_2() { return &varpulis::clients::client; }

extern "C" const varpulis_connector* varpulis_connector_4(varpulis_text type) {
  return varpulis::clients::view(type) == "database" ? &varpulis::clients::database_connector : nullptr;
}
