#pragma once
// What operators declare for the planner's proof that rows can be sharded (plan/division.h).
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/evaluation.h"

namespace varpulis::catalog {

/// The field that holds a join key in the rows of one source.
struct SourceField {
  std::string type;
  std::string field;
};

/// Which rows an operator has to see together because of its state.
struct StateScope {
  /// `any`: it has state, but can receive any subset of the rows.
  enum class Rows : std::uint8_t { none, any, of_one_key, all };
  /// How a row affects the state of other keys.
  enum class CrossKey : std::uint8_t {
    none,
    expiry,        // its timestamp expires that state, which only a row out of order can observe
    cancellation,  // a row without the key cancels partial matches
    closing,       // once its window has closed, the rows of all keys for that window are late
  };

  Rows rows = Rows::all;
  ExpressionPtr key = nullptr;           // the one of `keys` that alerts and comparisons report; null: none
  std::vector<ExpressionPtr> keys = {};  // of_one_key: sharding by any one of these is enough
  std::vector<std::vector<SourceField>> join_keys = {};  // likewise, one for each equality
  bool needs_whole_key = false;  // state is stored by key class, so a part of a composite key is not enough
  bool keeps_lists = false;      // an output row stays in the list of its input row
  bool inherits_turns = false;   // calls ShardNotes::inherit() for the lists that it makes
  CrossKey cross_key = CrossKey::none;
  bool reads_foreign_rows = false;  // reproduces `cross_key` from ShardNotes::foreign_rows
  bool orders_by_key = false;       // the order of equal deadlines does not depend on the order of arrival
  std::int64_t tumbling_size = 0;   // ns, of tumbling windows that close only at multiples of it; else 0
  std::string_view hint = {};       // a literal: the rewrite that avoids Rows::all or `cross_key`

  /// Each row, or each current list, is independent.
  [[nodiscard]] static StateScope nothing() { return {.rows = Rows::none, .keeps_lists = true}; }
};

/// The field of an incoming event that comes out again.
struct CarriedField {
  std::string name;
  std::string instead;  // the string that replaces a missing value; empty: none. Missing may also become null
  std::vector<SourceField> by_source = {};  // of a join, in place of `name`
};

}  // namespace varpulis::catalog
