#pragma once
#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "data/batch.h"

namespace varpulis::catalog {

/// What the runtime and the operators of one stage in one shard record during an epoch, so that the merged output of
/// all shards equals that of an unsharded run.
struct ShardNotes {
  /// Orders a list that stems from a deadline or the end of input among the lists of other shards with the same
  /// position, deadline and stage.
  struct Turn {
    std::uint64_t origin = 0;  // the operator with the deadline, in execution order; 0: the list stems from an event
    std::uint32_t wave = 0;    // lists that a later operator makes of a batch follow all lists of that batch
    EventTime due;
    std::int64_t first = 0;  // Deadline::first
    std::string tie_break;   // compared bytewise
    friend std::strong_ordering operator<=>(const Turn&, const Turn&) = default;
  };

  std::vector<Turn> turns;  // by list; may be shorter than the number of lists
  // Of the running operator; set by the runtime.
  std::uint64_t origin = 0;
  std::uint32_t wave = 0;
  /// OperatorSpec::rows_for_other_shards() of each other shard, for the first operator. None is empty.
  std::vector<const data::Rows*> foreign_rows;

  /// Records that a deadline of the running operator made `list`.
  void add(std::uint32_t list, EventTime due, std::int64_t first, std::string tie_break = {});
  /// Records that a row of the list `cause` made `list`.
  void inherit(std::uint32_t list, std::uint32_t cause);
  /// A tie break that orders rows of one position as an unsharded run receives them. Empty for rows of an event.
  [[nodiscard]] std::string arrival_order(std::uint32_t list) const;
};

/// Appends `number` so that bytewise order is numeric order.
void append_tie_break(std::string& to, std::int64_t number);

}  // namespace varpulis::catalog
