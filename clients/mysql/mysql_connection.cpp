#include "clients/mysql/mysql_connection.h"

#include <algorithm>

#include "base/mutex.h"
#include "clients/database/table_cell.h"

namespace varpulis::clients {
namespace {

std::string unknown_parameter(const std::string& name, const std::string& value) {
  // The value of any other parameter may be a password.
  return "`" + (name == "ssl-mode" ? name + "=" + value : name) +
         "` in `url` is not supported. Hint: use ssl-mode=DISABLED, ssl-mode=REQUIRED, ssl-mode=VERIFY_IDENTITY, "
         "ssl-ca=FILE or socket=FILE";
}

}  // namespace

std::string MysqlConnection::connect(std::int64_t timeout_ms) {
  peer_ = address_.host + ":" + (address_.port.empty() ? "3306" : address_.port);
  connection_ = opened();
  MYSQL* const connection = connection_.get();
  if (connection == nullptr) return "out of memory";
  // The library knows whole seconds only.
  const auto seconds = static_cast<unsigned>(std::min<std::int64_t>((timeout_ms + 999) / 1000, INT32_MAX / 1000));
  for (const mysql_option each : {MYSQL_OPT_CONNECT_TIMEOUT, MYSQL_OPT_READ_TIMEOUT, MYSQL_OPT_WRITE_TIMEOUT}) mysql_options(connection, each, &seconds);
  mysql_options(connection, MYSQL_SET_CHARSET_NAME, "utf8mb4");
  const unsigned no_files = 0;  // a server may not ask for files of this machine
  mysql_options(connection, MYSQL_OPT_LOCAL_INFILE, &no_files);
  unsigned port = 0;
  if (!address_.port.empty() && !read_number(address_.port, port))
    return refused("`" + address_.port + "` in `url` is not a valid port. Hint: use an integer from 1 to 65535");
  if (!address_.port.empty() || egress_.is_limited()) {
    const unsigned protocol = MYSQL_PROTOCOL_TCP;  // for `localhost` the library would take a socket file, whatever the port
    mysql_options(connection, MYSQL_OPT_PROTOCOL, &protocol);
  }
  std::string socket, authorities;
  for (const auto& [name, value] : address_.parameters) {
    if (egress_.is_limited() && name != "ssl-mode")
      return refused("`" + name +
                     "` in `url` refers to a local file, which this server does not "
                     "allow. Hint: remove the parameter");
    if (name == "socket") socket = value;
    else if (name == "ssl-ca") authorities = value;
    else if (name != "ssl-mode" || !set_ssl_mode(value)) return refused(unknown_parameter(name, value));
  }
  // Naming them switches TLS on.
  if (!authorities.empty() && !is_clear_) mysql_options(connection, MYSQL_OPT_SSL_CA, authorities.c_str());
  const auto text = [](const std::string& value) { return value.empty() ? nullptr : value.c_str(); };
  std::vector<std::string> hosts{address_.host};
  if (egress_.is_limited()) {
    std::string cause;
    hosts = egress_.allowed(address_.host, cause);
    if (hosts.empty()) return refused(std::move(cause));
    // The library compares the certificate with what it connects to, and has no place for a second name.
    if (verifies_name_ && hosts.front() != address_.host)
      return refused(
          "`ssl-mode=VERIFY_IDENTITY` cannot be used with a host name when "
          "outbound connections are restricted. Hint: use `ssl-mode=REQUIRED`");
  }
  const unsigned long options = CLIENT_MULTI_RESULTS /* for CALL */ | (hosts.size() > 1 ? CLIENT_REMEMBER_OPTIONS : 0UL);
  const auto connects = [&](const std::string& host) {
    return mysql_real_connect(connection, text(host), text(address_.user),
                              text(SecretCString(address_.password).reveal()), text(address_.name), port, text(socket),
                              options) != nullptr;
  };
  if (std::ranges::none_of(hosts, connects)) return refused(mysql_error(connection));
  // The library goes on in clear with a server that has no TLS, even where it is told to enforce it.
  if (needs_tls_ && mysql_get_ssl_cipher(connection) == nullptr)
    return refused(
        "`ssl-mode` requires TLS, but the database server does not offer "
        "it. Hint: enable TLS on the database server");
  const bool is_ready =
      run("SET SESSION time_zone = '+00:00'") &&
      // The two servers that speak this protocol have different names for the limit, and neither may know the other's.
      (run("SET SESSION max_statement_time = " + number_text(static_cast<double>(timeout_ms) / 1000)) ||
       run("SET SESSION max_execution_time = " + std::to_string(timeout_ms)));
  return is_ready ? std::string() : refused(mysql_error(connection));
}

std::string MysqlConnection::quoted(std::string_view text) const {
  std::string quoted(2 * text.size() + 1, '\0');
  quoted.resize(mysql_real_escape_string(get(), quoted.data(), text.data(), text.size()));
  return "'" + quoted + "'";
}

/// The first connection also sets the library up, which must not happen in two threads at once.
Handle<MYSQL, &mysql_close> MysqlConnection::opened() {
  static Mutex setting_up;
  const MutexLock lock(setting_up);
  return Handle<MYSQL, &mysql_close>(mysql_init(nullptr));
}

bool MysqlConnection::set_ssl_mode(const std::string& mode) {
  is_clear_ = mode == "DISABLED";
  verifies_name_ = mode == "VERIFY_IDENTITY";
  needs_tls_ = verifies_name_ || mode == "REQUIRED";
  if (!needs_tls_ && !is_clear_) return false;
  // Both are always set: since 3.4 the library verifies by default, and insists on TLS as long as it does.
  const my_bool verifies = verifies_name_ ? 1 : 0, enforces = needs_tls_ ? 1 : 0;
  mysql_options(get(), MYSQL_OPT_SSL_ENFORCE, &enforces);
  mysql_options(get(), MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verifies);
  return true;
}

std::string MysqlConnection::refused(std::string cause) {
  connection_.reset();
  return cause;
}

}  // namespace varpulis::clients
