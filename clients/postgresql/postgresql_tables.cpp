#include "clients/postgresql/postgresql_tables.h"

#include <algorithm>
#include <sstream>

#include "clients/postgresql/postgresql_slot.h"

namespace varpulis::clients {
namespace {

constexpr int first_with_schemas = 150'000;  // version whose publications can name a whole schema

std::string question(const std::string& publication, bool knows_schemas) {
  const std::string name = sql_literal(publication);
  return "SELECT c.oid, CASE n.nspname WHEN 'public' THEN c.relname ELSE n.nspname || '.' || c.relname END, "
         "c.relkind = 'p', c.relreplident IN ('f', 'i') OR "
         "(c.relreplident = 'd' AND c.oid IN (SELECT indrelid FROM pg_index WHERE indisprimary)), "
         "(n.nspname, c.relname) IN (SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = " +
         name +
         "), "
         "p.puballtables OR (p.oid, c.oid) IN (SELECT prpubid, prrelid FROM pg_publication_rel)" +
         (knows_schemas ? " OR (p.oid, n.oid) IN (SELECT pnpubid, pnnspid FROM pg_publication_namespace)" : "") +
         ", (SELECT string_agg(inhparent::text, ' ') FROM pg_inherits WHERE inhrelid = c.oid) "
         "FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_publication p ON p.pubname = " +
         name + " WHERE c.relkind IN ('r', 'p')";
}

std::vector<std::uint32_t> numbers_in(const std::string& text) {
  std::istringstream words(text);
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t number = 0; words >> number;) numbers.push_back(number);
  return numbers;
}

}  // namespace

Outcome PostgresTables::read(PostgresConnection& connection, const std::string& publication) {
  std::vector<std::vector<std::string>> rows;
  const bool knows_schemas = PQserverVersion(connection.get()) >= first_with_schemas;
  Outcome outcome = ask_server(connection, question(publication, knows_schemas), rows);
  if (outcome.result != varpulis_fine) return outcome;
  tables_.clear();
  for (const std::vector<std::string>& row : rows) {
    for (const std::uint32_t id : numbers_in(row[0])) {
      tables_[id] = {.name = row[1],
                     .is_partitioned = row[2] == "t",
                     .has_identity = row[3] == "t",
                     .is_listed = row[4] == "t",
                     .is_named = row[5] == "t",
                     .parents = numbers_in(row[6])};
    }
  }
  return {};
}

const PostgresTables::Table* PostgresTables::find(std::uint32_t id) const {
  const auto found = tables_.find(id);
  return found == tables_.end() ? nullptr : &found->second;
}

const PostgresTables::Table* PostgresTables::find(const std::string& name) const {
  const auto found = std::ranges::find_if(tables_, [&](const auto& each) { return each.second.name == name; });
  return found == tables_.end() ? nullptr : &found->second;
}

std::vector<const PostgresTables::Table*> PostgresTables::above(const Table& table) const {
  std::vector<const Table*> found{&table};
  for (std::size_t i = 0; i < found.size(); ++i) {
    for (const std::uint32_t id : found[i]->parents) {
      const Table* const parent = find(id);
      if (parent != nullptr && std::ranges::count(found, parent) == 0) found.push_back(parent);
    }
  }
  found.erase(found.begin());
  return found;
}

std::vector<const PostgresTables::Table*> PostgresTables::below(const Table& table) const {
  std::vector<const Table*> found;
  for (const auto& [id, each] : tables_) {
    if (!each.parents.empty() && std::ranges::count(above(each), &table) > 0) found.push_back(&each);
  }
  return found;
}

}  // namespace varpulis::clients
