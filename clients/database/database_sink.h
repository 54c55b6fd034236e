#pragma once
// Rows of `.to` in a table, each once: the number of the last one is in the same transaction.
#include <chrono>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clients/database/database_table.h"

namespace varpulis::clients {

class DatabaseSink {
 public:
  static constexpr std::size_t records_max = 1000;
  static constexpr std::int64_t gather_ms = 20;

  DatabaseSink(std::unique_ptr<DatabaseSession> session, const Settings& settings, std::uint64_t generation);

  [[nodiscard]] Outcome last_number(std::string_view run, std::uint64_t& last);
  [[nodiscard]] Outcome send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken);

 private:
  [[nodiscard]] Ran add_row(const std::string& name);
  /// Raises the generation in the database to its own.
  [[nodiscard]] Outcome claim();
  /// Whether no higher one is there; in a transaction until its end.
  [[nodiscard]] Outcome check_generation();
  [[nodiscard]] Ran set_last(std::uint64_t before, std::uint64_t last);
  [[nodiscard]] Ran store(std::span<const PlacedRow> rows, std::size_t& stored);
  [[nodiscard]] Ran store_chunk(std::span<const PlacedRow> rows);
  [[nodiscard]] Outcome give_up(const Ran& ran);

  std::unique_ptr<DatabaseSession> session_;
  DatabaseTable table_;
  std::chrono::steady_clock::time_point looked_up_{};
  std::string numbers_;  // the table of numbers, quoted
  bool may_create_;
  std::uint64_t generation_;  // 0: it has none
  std::string run_;
  std::uint64_t last_ = 0;  // number in the database
};

/// For the tables of connector.h.
template <typename Session>
class SinkOf final : public DatabaseSink {
 public:
  using DatabaseSink::DatabaseSink;
  static std::unique_ptr<SinkOf> open(const Settings& settings, const Host& host, std::string& cause) {
    if (!settings.get("table").empty())
      return std::make_unique<SinkOf>(std::make_unique<Session>(settings, host.egress, true), settings,
                                      host.generation);
    cause = "missing parameter `table` for `.to`. Hint: set it to the table that receives the rows";
    return nullptr;
  }
};

}  // namespace varpulis::clients
