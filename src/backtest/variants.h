#pragma once
// The program, compiled with the values of one combination after the other.
#include <map>
#include <memory>

#include "backtest/constants.h"

namespace varpulis::backtest {

class Variants {
 public:
  /// Both outlive this. `explains`: conditions come with their conjuncts.
  Variants(const Program& program, const Grid& grid, bool explains);

  /// What is compiled. It may be changed before the first plan(), unless a parameter is a SQL constant.
  [[nodiscard]] vpl::Program& tree() { return compilation_.program; }
  /// Compiled once, and valid as long as this. Errors: the program does not take these values.
  [[nodiscard]] Result<std::shared_ptr<const plan::Plan>> plan(std::size_t combination);
  /// Whether all plans so far have the same streams and operators, which read the same fields: only then can the
  /// operators of one take the rows of another.
  [[nodiscard]] bool are_alike() const { return are_alike_; }
  /// Adds what any plan so far reads.
  void add_fields_to(data::Projection& projection) const;

 private:
  [[nodiscard]] Result<void> set_values(engine::Compilation& in, std::size_t combination) const;
  [[nodiscard]] Result<void> check(const Diagnostics& diagnostics, const vpl::SourceMap& sources,
                                   std::size_t combination) const;

  const Program& program_;
  const Grid& grid_;
  bool explains_;
  engine::Compilation compilation_;
  std::map<std::size_t, std::shared_ptr<const plan::Plan>> plans_;
  std::string outline_;  // of the first plan
  bool are_alike_ = true;
};

}  // namespace varpulis::backtest
