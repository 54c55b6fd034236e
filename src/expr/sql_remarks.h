#pragma once
// Warnings about operations of SQL whose results are valid, but probably not what the query means.
#include "expr/node.h"
#include "expr/sql_operation.h"

namespace varpulis::expr {

/// Sets SqlSite::watch and what belongs to it.
void watch_sql_site(SqlSite& site, const std::vector<ExpressionPtr>& operands);
/// The remark that is due for one row, if any.
[[nodiscard]] std::optional<catalog::Remark::Kind> sql_remark_kind(const SqlSite& site, SqlValues values,
                                                                   const data::Value& result);
/// The topic and message of that remark.
[[nodiscard]] catalog::Remark sql_remark(const SqlSite& site, catalog::Remark::Kind kind, SqlValues values,
                                         const data::Value& result);
/// Marks the rows of a batch for which a remark may be due.
void suspect_sql_rows(const Scope& scope, const SqlSite& site, SqlData operands, const Datum& result);

}  // namespace varpulis::expr
