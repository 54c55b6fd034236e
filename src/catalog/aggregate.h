#pragma once
// Descriptor of an aggregate function: `sum(x)` in `.aggregate(total: sum(x))`.
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "catalog/parameter.h"
#include "catalog/windowed_aggregate.h"
#include "data/value.h"
#include "state/snapshot.h"

namespace varpulis::catalog {

/// The run-time state of one aggregate over one list of events.
class Accumulator {
 public:
  Accumulator() = default;
  Accumulator(const Accumulator&) = delete;
  Accumulator& operator=(const Accumulator&) = delete;
  virtual ~Accumulator() = default;
  /// One event. Arguments: as many as were given, constants included; they may be missing or null.
  virtual void add(std::span<const data::Value> arguments) = 0;
  /// The aggregate of what was added so far; null where there is none, missing where it overflows.
  [[nodiscard]] virtual data::Value result() const = 0;
  /// result() as a float, even where ints overflow.
  [[nodiscard]] virtual data::Value rounded_result() const { return result(); }
  /// Values that result() lacks because of a bound, such as the elements of an array beyond the greatest number. The operator counts and
  /// reports them.
  [[nodiscard]] virtual std::uint64_t left_out() const { return 0; }
  virtual void reset() = 0;
  virtual void save(state::SnapshotWriter& to) const = 0;
  virtual Result<void> load(state::SnapshotReader& from) = 0;
  /// It is an aggregate of numbers (data/quantity.h): the operator counts and reports the texts in its first argument.
  [[nodiscard]] virtual bool takes_numbers() const { return false; }
  /// Numbers behind a duration, or durations behind a number, that it passed over; likewise.
  [[nodiscard]] virtual std::uint64_t of_other_kind() const { return 0; }
};

/// An aggregate of rows that are added and removed in any order, such as those of a table. Its result depends only on the
/// rows that it holds. A change costs O(log n) at most.
class RetractableAggregate {
 public:
  RetractableAggregate() = default;
  RetractableAggregate(const RetractableAggregate&) = delete;
  RetractableAggregate& operator=(const RetractableAggregate&) = delete;
  virtual ~RetractableAggregate() = default;
  /// As Accumulator::add(), with a `weight` of 1. With -1, removes a row that was added with these arguments.
  virtual void change(std::span<const data::Value> arguments, int weight) = 0;
  [[nodiscard]] virtual data::Value result() = 0;
  /// It holds numbers and durations, and ignores the latter.
  [[nodiscard]] virtual bool mixes_kinds() const { return false; }
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;
};

struct AggregateDescriptor {
  std::string_view name;
  std::vector<std::string_view> aliases;
  std::vector<Parameter> parameters;  // kind expression: per event; number, integer: constant
  std::string_view result;
  std::string_view summary;
  std::string_view details;
  std::string_view example;           // `total: sum(price * quantity)`
  /// `constants` holds the constant arguments by position (missing where not given or not constant).
  std::unique_ptr<Accumulator> (*make)(std::span<const data::Value> constants) = nullptr;
  /// The same over windows. `sliding`: rows will be evicted. Null: windows keep their rows and fold them anew with make().
  std::unique_ptr<WindowedAggregate> (*make_windowed)(std::span<const data::Value> constants, bool sliding) = nullptr;
  /// The same over a table. Null: the result depends on the order of the rows.
  std::unique_ptr<RetractableAggregate> (*make_retractable)(std::span<const data::Value> constants) = nullptr;
  /// Optional check of the constant arguments, given as to `make`: what is wrong with them.
  std::optional<std::string> (*check)(std::span<const data::Value> constants) = nullptr;
  /// Optional: whether a null in the first argument deserves a warning, because it counts here and does not in SQL.
  bool (*warns_of_null)(std::span<const data::Value> constants) = nullptr;
  /// The result is the same for any order of the rows.
  bool ignores_order = false;
  /// The last digit of a sliding result may depend on rows that have left, so the rows alone cannot restore it.
  bool rounds_by_history = false;
};

}  // namespace varpulis::catalog
