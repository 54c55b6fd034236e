#pragma once
// `.watermark(per_key:)`. Stream time is then the *floor*: the watermark minus `per_key`. The time of a key is the later
// of the floor and its own watermark.
#include "catalog/timed_operator.h"

namespace varpulis::ops {

/// A timed operator with further steps, which fire the deadlines of one key ahead of the others.
/// It gets each key's rows in time order, except
/// for allowed lateness. Results of such a deadline belong to the event that advanced the key.
class KeyTimed : public catalog::TimedOperator {
 public:
  /// A key's time advances while the event that caused it is still held back.
  struct KeyStep {
    std::span<const data::ColumnPtr> key;  // one column
    std::size_t row = 0;
    std::uint64_t hash = 0;
    catalog::Firing firing;
    EventTime time;
  };

  /// Before begin_batch(): the emitter that end_batch() will get, for results that should not wait until then.
  virtual void allow_groups(catalog::Emitter&) {}
  virtual void reach_floor(const catalog::TimeStep& step, catalog::OperatorContext& context) = 0;
  /// Fires the deadlines of the row's key up to `key_time`, then takes the row.
  virtual void take_keyed(std::uint32_t row, EventTime key_time, catalog::OperatorContext& context) = 0;
  virtual void reach_key(const KeyStep& step, catalog::OperatorContext& context) = 0;
  /// Between batches: the entries of deadlines that their keys have fired would otherwise wait for the floor.
  virtual void drop_fired_deadlines() = 0;
  /// Between batches: a row of OperatorSpec::rows_for_other_shards().
  virtual void take_foreign_row(const data::Rows&, catalog::OperatorContext&, catalog::Emitter&) {}
};

/// `inner` makes operators that are KeyTimed, and keeps its state by `key`.
[[nodiscard]] catalog::OperatorSpecPtr keyed_in_time(catalog::OperatorSpecPtr inner, catalog::ExpressionPtr key,
                                                     const catalog::EventTimeSettings& settings);

}  // namespace varpulis::ops
