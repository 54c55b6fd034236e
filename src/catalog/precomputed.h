#pragma once
#include <algorithm>
#include <unordered_map>

#include "catalog/evaluation.h"

namespace varpulis::data {

/// Results of BoundExpression::evaluate() for one batch, which catalog::evaluate() uses as a cache. Immutable once it
/// is attached to the batch.
class Precomputed {
 public:
  struct Entry {
    catalog::ExpressionPtr expression;        // owned, so that no other expression can get its address
    std::shared_ptr<const std::string> type;  // decides what `T.field` means
    Selection selection;
    ColumnPtr column;
    std::vector<catalog::Suspect> suspects;
  };

  void add(Entry entry) {
    const catalog::BoundExpression* const key = entry.expression.get();
    entries_.insert({key, std::move(entry)});
  }

  /// Null unless the expression was evaluated for exactly these rows.
  [[nodiscard]] static const Entry* find(const catalog::BoundExpression& expression, const Rows& rows) {
    const Precomputed* const results = rows.batch ? rows.batch->precomputed.results.get() : nullptr;
    if (results == nullptr || rows.types || !rows.type) return nullptr;
    const auto found = results->entries_.find(&expression);
    if (found == results->entries_.end()) return nullptr;
    const Entry& entry = found->second;
    return *entry.type == *rows.type && are_equal(entry.selection, rows.selection) ? &entry : nullptr;
  }

 private:
  [[nodiscard]] static bool are_equal(const Selection& a, const Selection& b) {
    if (a.size() != b.size() || a.is_all() != b.is_all()) return false;
    return a.is_all() || std::equal(a.rows(), a.rows() + a.size(), b.rows());
  }

  std::unordered_map<const catalog::BoundExpression*, Entry> entries_;
};

}  // namespace varpulis::data
