#pragma once
// The constants of a program, in VPL and in SQL.
#include "backtest/grid.h"
#include "engine/edited_compile.h"

namespace varpulis::backtest {

/// A program that is known to compile.
struct Program {
  std::string name, text;
  const catalog::Catalog& catalog;
  engine::CompileOptions options;
};

struct Constant {
  std::string name;
  data::Value value;  // missing: a SQL literal that --vary cannot express
  std::optional<SqlPlaces> sql = std::nullopt;
};

struct Constants {
  std::vector<Constant> all;
  bool is_sql = false;  // the main file
};

[[nodiscard]] Constants constants_of(const Program& program);
/// The edits that give the SQL constants among the parameters their values.
[[nodiscard]] std::vector<engine::Edit> sql_edits(const Grid& grid, std::size_t combination);
/// The SQL constants among the parameters that the stages with `is_needed[rank]` may depend on.
[[nodiscard]] Mask used_sql_constants(const Grid& grid, const vpl::Program& program, const plan::Plan& plan,
                                      const std::vector<bool>& is_needed);

}  // namespace varpulis::backtest
