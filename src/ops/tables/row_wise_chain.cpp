#include "ops/tables/row_wise_chain.h"

#include <ranges>

#include "base/assert.h"

namespace varpulis::ops {
namespace {

class OnlyBatch final : public catalog::Emitter {
 public:
  void emit(data::Rows emitted) override { rows = std::move(emitted); }
  data::Rows rows;
};

}  // namespace

RowWiseChain::RowWiseChain(std::span<const catalog::BoundOperator> operators) : plans_(operators) {
  for (const catalog::BoundOperator& each : operators) operators_.push_back(each.spec->make());
}

RowWiseChain::Results RowWiseChain::run(const data::Rows& rows, const data::Bitmap& chosen,
                                        catalog::OperatorContext& context, bool filters) {
  Results results{.rows = chosen.all() ? rows : rows.where(chosen),
                  .of_input = std::vector<std::uint32_t>(rows.size(), dropped)};
  std::vector<std::uint32_t> origins;
  chosen.for_each([&](std::size_t i) { origins.push_back(static_cast<std::uint32_t>(i)); });
  for (std::size_t op = 0; op < operators_.size() && !results.rows.empty(); ++op) {
    const bool is_filter = plans_[op].spec->condition() != nullptr;
    if (is_filter && !filters) continue;
    OnlyBatch out;
    operators_[op]->process(results.rows, context, out);
    VARPULIS_ASSERT(is_filter || out.rows.size() == results.rows.size());
    // A filter selects from the same batch.
    for (std::size_t kept = 0, i = 0; is_filter && kept < out.rows.size(); ++i) {
      if (results.rows.row(i) == out.rows.row(kept)) origins[kept++] = origins[i];
    }
    results.rows = std::move(out.rows);
  }
  for (std::uint32_t i = 0; i < results.rows.size(); ++i) results.of_input[origins[i]] = i;
  return results;
}

catalog::FieldUse fields_read_through(std::span<const catalog::BoundOperator> operators, catalog::FieldUse of_output) {
  for (const catalog::BoundOperator& each : std::views::reverse(operators))
    of_output = each.spec->fields_read(std::move(of_output));
  return of_output;
}

std::optional<catalog::CarriedField> carried_through(std::span<const catalog::BoundOperator> operators,
                                                     std::string_view field) {
  std::optional<catalog::CarriedField> carried = catalog::CarriedField{.name = std::string(field), .instead = {}};
  for (const catalog::BoundOperator& each : std::views::reverse(operators)) {
    carried = each.spec->carried(carried->name);
    if (!carried || !carried->instead.empty()) return std::nullopt;
  }
  return carried;
}

std::string described_before(std::span<const catalog::BoundOperator> operators) {
  std::string text;
  for (const catalog::BoundOperator& each : operators) text += each.spec->describe() + " .";
  return text;
}

}  // namespace varpulis::ops
