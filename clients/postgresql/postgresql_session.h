#pragma once
#include "clients/database/database_session.h"
#include "clients/postgresql/postgresql_connection.h"

namespace varpulis::clients {

class PostgresSession final : public DatabaseSession {
 public:
  PostgresSession(const Settings& settings, const Egress& egress, bool /*writes*/) : connection_(Address(settings), egress) {}

  [[nodiscard]] const Dialect& dialect() const override;
  [[nodiscard]] std::string connect() override;
  [[nodiscard]] bool is_connected() const override { return connection_.is_open(); }
  void disconnect() override { connection_.close(); }
  [[nodiscard]] std::string peer() const override { return connection_.peer(); }
  using DatabaseSession::run;
  [[nodiscard]] Ran run(const Statement& statement, Rows* rows) override;

 private:
  PostgresConnection connection_;
};

}  // namespace varpulis::clients
