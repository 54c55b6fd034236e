#pragma once
// Changes of tables as the output plugin `pgoutput` writes them ("Logical Replication Message Formats" in the manual of PostgreSQL). It is part
// of every server, where `wal2json` would have to be installed.
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "clients/database/database_session.h"

namespace varpulis::clients {

/// A place in the server's log, of which a transaction that has ended takes several.
using LogPlace = std::uint64_t;
/// `16/B374D848`, as the server writes it.
[[nodiscard]] std::string log_place_text(LogPlace place);
/// False: it is none.
[[nodiscard]] bool read_log_place(std::string_view text, LogPlace& place);

/// Reads integers, most significant byte first, and texts off the front. Behind the end there are zeros.
class Bytes {
 public:
  explicit Bytes(std::string_view rest) : rest_(rest) {}
  template <typename Integer>
  Integer integer() {
    std::uint64_t value = 0;
    for (const char c : take(sizeof(Integer))) value = value << 8U | static_cast<unsigned char>(c);
    return static_cast<Integer>(value);
  }
  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view text() {
    const std::string_view text = rest_.substr(0, rest_.find('\0'));
    rest_.remove_prefix(std::min(rest_.size(), text.size() + 1));
    return text;
  }
  [[nodiscard]] bool is_empty() const { return rest_.empty(); }

 private:
  std::string_view rest_;
};

struct Change {
  std::uint32_t table_id = 0;
  std::string table;      // with its schema, unless that is `public`
  std::string operation;  // INSERT, UPDATE, DELETE or TRUNCATE
  Json fields;            // of the row as it is now; as it was, for DELETE
  Json old;               // what is known of the row as it was; null: nothing
};

/// Puts changes together from messages, which name a table by a number that an earlier one has explained.
class ChangeReader {
 public:
  struct Transaction {
    LogPlace place = 0;      // that of its end, by which transactions are ordered
    std::int64_t time = 0;   // when it ended, ns since 1970
    LogPlace end = 0;        // behind it; 0: there is more of it to come
  };
  enum class Kind : std::uint8_t { begin, table, changes, end, other };  // table: one is described, for the first time or because it was altered
  /// `changes` gets those of the message.
  [[nodiscard]] Kind read(std::string_view message, std::vector<Change>& changes);
  [[nodiscard]] const Transaction& transaction() const { return transaction_; }

 private:
  struct Column {
    std::string name;
    std::uint32_t type = 0;
    std::int32_t modifier = -1;
    bool is_key = false;
  };
  struct Table {
    std::string name;
    std::vector<Column> columns;
  };
  void read_table(Bytes& bytes);
  [[nodiscard]] static Json read_row(Bytes& bytes, const Table& table, bool has_key_only, const Json& old);

  std::map<std::uint32_t, Table> tables_;
  Transaction transaction_;
};

}  // namespace varpulis::clients
