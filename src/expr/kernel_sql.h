#pragma once
// The column kernels of SqlOperation.
#include "expr/sql_operation.h"

namespace varpulis::expr::sql_kernel {

[[nodiscard]] std::optional<Datum> identity(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> number(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> comparison(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> between(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> membership(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> arithmetic(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> connective(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> negation(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> is_true(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> is_null(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> function(const SqlSite& site, SqlData operands, std::size_t rows);
// For the functions of these names. They pass on a column that needs no change.
[[nodiscard]] std::optional<Datum> cast(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> decimal(const SqlSite& site, SqlData operands, std::size_t rows);
[[nodiscard]] std::optional<Datum> substring(const SqlSite& site, SqlData operands, std::size_t rows);

/// Completes the result of a strict kernel: null where an operand is null and none is missing.
[[nodiscard]] Datum with_nulls(const Datum& result, SqlData operands, std::size_t rows);

}  // namespace varpulis::expr::sql_kernel
