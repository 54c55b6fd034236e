#include "clients/postgresql/postgresql_connection.h"

#include <algorithm>

namespace varpulis::clients {
namespace {

/// How much longer than the server we wait, so that its own word of a query that took too long still arrives.
constexpr std::chrono::milliseconds server_ahead{100};

const std::string nowhere = "/dev/null/none", disabled = "disable";

}  // namespace

PostgresConnection::End PostgresConnection::connect(const std::string& settings) {
  std::string hosts = address_.host, numbers;
  if (egress_.is_limited()) {
    if (std::string cause = find_server(hosts, numbers); !cause.empty()) return failed(std::move(cause));
  }
  peer_ = address_.host + ":" + (address_.port.empty() ? "5432" : address_.port);
  std::vector<const char*> names, values;
  const auto add = [&](const char* name, const std::string& value) {
    if (value.empty()) return;
    names.push_back(name);
    values.push_back(value.c_str());
  };
  add("host", hosts);
  add("hostaddr", numbers);
  add("port", address_.port);
  add("dbname", address_.name);
  add("user", address_.user);
  const SecretCString password(address_.password);
  add("password", password.reveal());
  for (const auto& [name, value] : address_.parameters) add(name.c_str(), value);
  for (const auto& [name, value] : more_) add(name.c_str(), value);
  if (egress_.is_limited()) {
    // Else the library takes passwords, certificates and tickets of this process's user.
    for (const char* const name : {"passfile", "sslcert", "sslkey"}) add(name, nowhere);
    add("gssencmode", disabled);
  }
  names.push_back(nullptr);
  values.push_back(nullptr);
  // PQconnectdb() waits two seconds at least, whatever it is told.
  connection_.reset(PQconnectStartParams(names.data(), values.data(), 0));
  if (connection_ == nullptr) return failed("out of memory");
  for (PostgresPollingStatusType wants = PGRES_POLLING_WRITING; wants != PGRES_POLLING_OK; wants = PQconnectPoll(connection_.get())) {
    if (wants == PGRES_POLLING_FAILED || PQstatus(connection_.get()) == CONNECTION_BAD) {
      lose();
      return End::failed;
    }
    if (!wait_for(wants == PGRES_POLLING_READING ? os::Readiness::readable : os::Readiness::writable))
      return timed_out();
  }
  const std::string all = "SET timezone = 'UTC'; SET datestyle = 'ISO'; SET extra_float_digits = 3; SET client_encoding = 'UTF8'; " + settings;
  if (PQsendQuery(connection_.get(), all.c_str()) == 0) {
    lose();
    return End::failed;
  }
  Result done;
  if (!take_result(done)) return timed_out();
  if (done != nullptr && PQresultStatus(done.get()) == PGRES_COMMAND_OK) return End::fine;
  return failed(done == nullptr ? PQerrorMessage(connection_.get()) : cause_of(done.get()));
}

/// The server by its allowed addresses, each with the name that stands in its certificate; returns why there is none.
std::string PostgresConnection::find_server(std::string& hosts, std::string& numbers) const {
  static constexpr std::string_view known[] = {"application_name", "channel_binding", "connect_timeout", "options", "sslmode", "ssl_min_protocol_version", "target_session_attrs"};
  for (const auto& [name, value] : address_.parameters) {
    if (std::ranges::find(known, name) == std::end(known) && (name != "sslrootcert" || value != "system"))
      return "`" + name + "` in `url` is not allowed on this server. Hint: remove the parameter";
  }
  std::string cause;
  const std::vector<std::string> allowed = egress_.allowed(address_.host, cause);
  if (allowed.empty()) return cause;
  hosts.clear();
  for (const std::string& number : allowed) {
    hosts += (hosts.empty() ? "" : ",") + address_.host;
    numbers += (numbers.empty() ? "" : ",") + number;
  }
  return {};
}

bool PostgresConnection::take_result(Result& last) {
  for (;;) {
    while (PQisBusy(connection_.get()) != 0) {
      if (!wait_for(os::Readiness::readable)) return false;
      if (PQconsumeInput(connection_.get()) == 0) break;
    }
    Result next(PQgetResult(connection_.get()));
    if (next == nullptr) return true;
    const ExecStatusType status = PQresultStatus(next.get());
    if (last == nullptr || PQresultStatus(last.get()) != PGRES_FATAL_ERROR) last = std::move(next);
    if (status == PGRES_COPY_BOTH) return true;  // the same comes again until the stream ends
  }
}

bool PostgresConnection::wait_for(os::Readiness what) const {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline_ + server_ahead - Clock::now());
  return os::wait_for(os::Socket{PQsocket(connection_.get())}, what, left.count()) != std::errc::timed_out;
}

std::string PostgresConnection::cause_of(const PGresult* result) {
  const char* const message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
  return message != nullptr ? message : PQresultErrorMessage(result);
}

void PostgresConnection::lose() {
  cause_ = PQerrorMessage(connection_.get());
  while (cause_.ends_with('\n')) cause_.pop_back();
  std::ranges::replace(cause_, '\n', ' ');
  connection_.reset();
}

PostgresConnection::End PostgresConnection::failed(std::string cause) {
  cause_ = std::move(cause);
  connection_.reset();
  return End::failed;
}

PostgresConnection::End PostgresConnection::timed_out() {
  cause_ = peer_ + " did not respond in time";
  connection_.reset();
  return End::timed_out;
}

}  // namespace varpulis::clients
