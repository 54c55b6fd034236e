#include "data/any_case.h"

#include "data/column_builder.h"

namespace varpulis::data {

bool equal_in_any_case(std::string_view a, std::string_view b) {
  const auto fold = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  return std::ranges::equal(a, b, {}, fold, fold);
}

std::vector<std::size_t> matching_columns(const Schema& schema, std::string_view wanted) {
  std::vector<std::size_t> found;
  for (std::size_t column = 0; column < schema.size(); ++column) {
    if (name_matches(wanted, schema.name(column))) found.push_back(column);
  }
  std::ranges::sort(
      found, [&](std::size_t a, std::size_t b) { return is_better_spelling(wanted, schema.name(a), schema.name(b)); });
  return found;
}

ColumnPtr resolve_column(const Batch& batch, std::string_view wanted) {
  const std::size_t exact = batch.schema->find(unmarked(wanted));
  if (exact != Schema::npos && (!is_any_case(wanted) || batch.columns[exact]->all_present()))
    return batch.columns[exact];
  const std::vector<std::size_t> matches = matching_columns(*batch.schema, wanted);
  if (matches.empty()) return nullptr;
  if (const ColumnPtr& best = batch.columns[matches.front()]; matches.size() == 1 || best->all_present()) return best;
  ColumnBuilder merged;
  for (std::size_t row = 0; row < batch.rows; ++row) {
    const auto best = std::ranges::find_if(matches, [&](std::size_t c) { return !batch.columns[c]->is_missing(row); });
    if (best != matches.end()) merged.value(row, batch.columns[*best]->value(row));
  }
  return merged.finish(batch.rows);
}

Value resolve_value(const Batch& batch, std::string_view wanted, std::size_t row) {
  for (const std::size_t column : matching_columns(*batch.schema, wanted)) {
    if (!batch.columns[column]->is_missing(row)) return batch.columns[column]->value(row);
  }
  return {};
}

}  // namespace varpulis::data
