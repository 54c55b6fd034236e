#pragma once
#include <span>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::ops {

/// Runs `.where` and `.select` inside another operator, which needs to know what became of each row.
class RowWiseChain {
 public:
  static constexpr std::uint32_t dropped = 0xffffffff;
  struct Results {
    data::Rows rows;
    std::vector<std::uint32_t> of_input;  // by input row: its index in `rows`, or `dropped`
  };

  /// `operators` outlive the chain.
  explicit RowWiseChain(std::span<const catalog::BoundOperator> operators);
  /// Of the rows in `chosen`. Without `filters`, conditions are skipped.
  [[nodiscard]] Results run(const data::Rows& rows, const data::Bitmap& chosen, catalog::OperatorContext& context,
                            bool filters = true);

 private:
  std::span<const catalog::BoundOperator> plans_;
  std::vector<std::unique_ptr<catalog::Operator>> operators_;
};

/// What the operators read of their input if `of_output` is read of their results.
[[nodiscard]] catalog::FieldUse fields_read_through(std::span<const catalog::BoundOperator> operators,
                                                    catalog::FieldUse of_output);
/// As OperatorSpec::carried(), through all of them.
[[nodiscard]] std::optional<catalog::CarriedField> carried_through(std::span<const catalog::BoundOperator> operators,
                                                                   std::string_view field);
/// `where(a) .select(b) .`, to precede the text of the operator that contains them.
[[nodiscard]] std::string described_before(std::span<const catalog::BoundOperator> operators);

}  // namespace varpulis::ops
