#pragma once
// `varpulis inspect`: the rows of tables, the partial matches and the open windows in a saved state.
#include <optional>
#include <string>
#include <vector>

#include "plan/plan.h"
#include "state/saved_state.h"

namespace varpulis::engine {

struct StateQuery {
  std::string stream = {};              // or a table; empty: all
  std::optional<std::string> key = {};  // as data::display() writes it
  std::string after = {};               // the cursor of the last entry of the previous page
  std::uint64_t limit = 100;
};

/// One independent task of several, which has the state of some keys.
struct StateShare {
  std::uint32_t task = 0, tasks = 1;
  bool is_hashed = false;  // the hash of a key decides its task
};

struct StatePage {
  /// The JSON of a page is limited to about this size, so it may have fewer entries than requested.
  static constexpr std::size_t bytes_max = std::size_t{8} << 20U;

  struct Total {
    std::string stream, kind;   // `row`, `match` or `window`
    std::uint64_t entries = 0;  // that match the query, on all pages
  };
  struct Entry {
    std::string cursor;  // ascending: by stream, key and age
    std::string json;
  };
  std::vector<Total> totals = {};
  std::vector<Entry> entries = {};
  bool has_more = false;

  /// Adds the answer of another task to the same query.
  void merge(const StatePage& other, std::uint64_t limit);
};

/// False if the answer needs no saved state: it is about files only, or about a key of another task.
/// Errors: `not_found` for an unknown stream, `invalid_argument` for one that has no such state.
[[nodiscard]] Result<bool> needs_state(const plan::Plan& plan, const StateQuery& query, const StateShare& share = {});
/// Any thread. `saved` was written by an engine with this plan, and may be null unless needs_state(). The cost is that
/// of loading the streams of the query.
[[nodiscard]] Result<StatePage> view_state(const plan::Plan& plan, const state::SavedState* saved,
                                           const StateQuery& query, const StateShare& share = {});

}  // namespace varpulis::engine
