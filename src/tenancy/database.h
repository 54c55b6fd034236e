#pragma once
// SQLite behind Results. One thread at a time.
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"

struct sqlite3;
struct sqlite3_stmt;

namespace varpulis::tenancy {

/// A prepared statement. Values go in and come out in the order of their places.
class Statement {
 public:
  void put(bool value) { put(std::int64_t{value}); }
  void put(std::int64_t value);
  /// Comes back the same, and sorts wrongly from 2^63 on.
  void put(std::uint64_t value) { put(static_cast<std::int64_t>(value)); }
  void put(std::string_view text);

  /// The next row; false: there is none. Then values can be put in anew.
  [[nodiscard]] Result<bool> step();

  [[nodiscard]] Result<void> get(bool& value);
  [[nodiscard]] Result<void> get(std::int64_t& value);
  [[nodiscard]] Result<void> get(std::uint64_t& value);
  [[nodiscard]] Result<void> get(std::string& text);

 private:
  friend class Database;
  struct Finalize {
    void operator()(sqlite3_stmt* statement) const;
  };
  void note(int code);
  std::unique_ptr<sqlite3_stmt, Finalize> statement_;
  int next_ = 0;      // place of the value that comes next
  int failed_ = 0;    // the first code that was no success, since the last step()
};

class Database {
 public:
  /// Opens a file, or makes it, for this process alone. An empty path: in memory. Errors: `unavailable` where another process has it.
  [[nodiscard]] static Result<Database> open(const std::string& path);

  /// Runs statements that give no rows.
  [[nodiscard]] Result<void> execute(const std::string& statements);
  [[nodiscard]] Result<Statement> prepare(std::string_view text);
  /// The one number that a statement gives.
  [[nodiscard]] Result<std::int64_t> number(std::string_view text);

 private:
  struct Close {
    void operator()(sqlite3* database) const;
  };
  std::unique_ptr<sqlite3, Close> database_;
};

/// Writes any database, as it is at one moment, to a new file. Other processes may use it meanwhile.
[[nodiscard]] Result<void> copy_database(const std::string& from, const std::string& to);

}  // namespace varpulis::tenancy
