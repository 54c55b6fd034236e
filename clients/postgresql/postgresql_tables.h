#pragma once
// Tables as the server's catalog has them: which are partitions or heirs of others, and which a publication covers.
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "clients/connector.h"
#include "clients/postgresql/postgresql_connection.h"

namespace varpulis::clients {

class PostgresTables {
 public:
  struct Table {
    std::string name;  // with its schema, unless that is `public`
    bool is_partitioned = false;
    bool has_identity = false;  // the server can tell which row was updated or deleted
    bool is_listed = false;     // the publication sends changes under this name
    bool is_named = false;      // by the publication: alone, with its schema, or with all tables
    std::vector<std::uint32_t> parents = {};
  };

  /// Reads the catalog as it is now. The publication need not exist.
  [[nodiscard]] Outcome read(PostgresConnection& connection, const std::string& publication);

  /// Null: there is none.
  [[nodiscard]] const Table* find(std::uint32_t id) const;
  [[nodiscard]] const Table* find(const std::string& name) const;
  /// The tables whose rows include those of `table`, at any depth.
  [[nodiscard]] std::vector<const Table*> above(const Table& table) const;
  /// Its partitions and the tables that inherit from it, at any depth.
  [[nodiscard]] std::vector<const Table*> below(const Table& table) const;

 private:
  std::map<std::uint32_t, Table> tables_;  // by object identifier
};

}  // namespace varpulis::clients
