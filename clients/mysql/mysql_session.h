#pragma once
#include "clients/database/database_session.h"
#include "clients/mysql/mysql_connection.h"

namespace varpulis::clients {

class MysqlSession final : public DatabaseSession {
 public:
  MysqlSession(const Settings& settings, const Egress& egress, bool /*writes*/) : connection_(Address(settings), egress) {}

  [[nodiscard]] const Dialect& dialect() const override;
  [[nodiscard]] std::string connect() override;
  [[nodiscard]] bool is_connected() const override { return connection_.is_open(); }
  void disconnect() override { connection_.close(); }
  [[nodiscard]] std::string peer() const override { return connection_.peer(); }
  using DatabaseSession::run;
  [[nodiscard]] Ran run(const Statement& statement, Rows* rows) override;

 private:
  [[nodiscard]] Ran change(const Statement& statement);
  [[nodiscard]] Ran ask(const Statement& statement, Rows* rows);
  [[nodiscard]] Ran failed(unsigned number, std::string_view state, std::string cause);

  MysqlConnection connection_;
  std::uint64_t packet_bytes_max_ = 0;  // of the server
};

}  // namespace varpulis::clients
