#pragma once
// A table of CREATE TABLE, as the queries that read it see it.
#include <functional>

#include "sql/match_syntax.h"
#include "vpl/ast.h"

namespace varpulis::sql {

struct DeclaredTable {
  Identifier name;  // the event type of its records
  /// Each value is an expression over the fields of a record. `PROCTIME()` is the time of the row.
  std::vector<NamedExpression> columns = {};
  std::optional<Identifier> time_attribute = {};   // the column of WATERMARK FOR
  std::optional<std::uint64_t> out_of_order = {};  // ns; none: its readers need no watermark
  std::vector<Identifier> primary_key = {};
  bool is_changelog = false;  // a record replaces or deletes the row of its primary key
  /// Makes the `.from` of the first stream that reads it. Null: it has no connector.
  std::function<vpl::Call()> connect = nullptr;
  bool is_read = false;
};

}  // namespace varpulis::sql
