#pragma once
// What `.aggregate(...)` says: the calls of aggregate functions, and the items that compute with their results. The same with and
// without windows.
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "catalog/carried_key.h"
#include "catalog/key_use.h"
#include "catalog/missing_history.h"
#include "catalog/table.h"
#include "data/column_builder.h"
#include "ops/rows/derived_rows.h"
#include "ops/windows/window_span.h"

namespace varpulis::ops {

/// A hidden column: the results of all calls for the list of a row, as an array (window_digest.h).
inline constexpr std::string_view digest_column = "#digest";

struct AggregatePlan {
  struct Item {
    std::string alias;
    catalog::ExpressionPtr expression;  // over `#0`, `#1`, ... (the results of the calls) and earlier aliases
    std::string text;
  };
  std::vector<catalog::BoundAggregate> calls;
  std::vector<Item> items;
  std::optional<catalog::PartitionKey> partition;  // each group of this key is an event of its own
  std::shared_ptr<const std::string> type;         // of the events made
  bool shows_text = true;                          // `_partition` is read
  bool shows_key = true;                           // the partition field is read
  std::vector<std::pair<std::string, std::size_t>> shown_keys;  // of a key of several fields, `[a, b]`, those that are read, with their places in it
  bool carries_key = false;                                     // the events have their key in catalog::key_column
  bool is_digested = false;                                     // the results of the calls arrive in `digest_column`
  bool tells_span = false;                         // `window_start` or `window_end` is read, in an item or of the events
  bool arguments_read_span = false;                // so they can be evaluated only when the window closes

  [[nodiscard]] std::string describe() const;
  void collect_fields(catalog::FieldUse& use) const;
  [[nodiscard]] catalog::KeyUse key_use() const;
  /// That of a window, with these aggregates.
  [[nodiscard]] catalog::HistoryUse history_use(catalog::HistoryUse of_window) const {
    of_window.calls = calls;
    for (const Item& item : items) of_window.fields.emplace_back(item.alias, item.expression);
    return of_window;
  }
  [[nodiscard]] bool ignores_order() const {
    return std::ranges::all_of(calls,
                               [](const catalog::BoundAggregate& call) { return call.descriptor->ignores_order; });
  }
  /// `use` reads `window_start` or `window_end`, and no item has that name.
  [[nodiscard]] bool asks_for_span(const catalog::FieldUse& use) const;
  /// The events have no key to show.
  [[nodiscard]] bool hides_partition() const {
    return !partition || (!carries_key && !shows_text && !shows_key && shown_keys.empty());
  }
};

/// Each argument of the call is an item.
[[nodiscard]] std::shared_ptr<const AggregatePlan> bind_aggregates(const catalog::BoundCall& call,
                                                                   Diagnostics& diagnostics);

/// The plan when nothing but `of_output` is ever read of the events: without what shows their partition. Null: nothing changes.
[[nodiscard]] std::shared_ptr<const AggregatePlan> with_projection(const std::shared_ptr<const AggregatePlan>& plan, const catalog::FieldUse& of_output);

/// The field of the incoming events whose value `field` of the aggregate's events has: that of the partition key, given by itself or as the
/// first or last of each group.
[[nodiscard]] std::optional<catalog::CarriedField> carried_field(const AggregatePlan& plan, std::string_view field);

/// How many arguments a call was given: count() is not count(x) of an event that lacks x.
[[nodiscard]] std::size_t arguments_given(const catalog::BoundAggregate& call);

/// Makes the events of an aggregate.
class AggregateEvents {
 public:
  explicit AggregateEvents(std::shared_ptr<const AggregatePlan> plan) : plan_(std::move(plan)) {}
  /// The items over the calls' results (as many columns as calls, of one row per event) and, in partitioned plans, `_partition` and the partition field
  /// from `groups`, the value of the key for each event. Items without value are null. `span`, where there is one, goes along with them.
  [[nodiscard]] data::Rows make(std::vector<data::ColumnPtr> results, data::KeysPtr keys, const data::ColumnPtr& groups, const WindowSpan& span,
                                catalog::OperatorContext& context);

 private:
  /// Where columns stand: the same for all events but for what goes along with them.
  struct Layout {
    struct Read {
      data::SchemaPtr names;
      std::vector<std::size_t> columns;  // among the results of the calls, the window's span and the earlier items
    };
    std::vector<Read> read;             // by item: what its expression reads
    std::vector<bool> reads_span;       // of window_span_names: no item has the name
    data::SchemaPtr made;               // the events' fields
    std::vector<std::size_t> item;      // by item: its place among these; two may have one
    std::optional<std::size_t> text, key;
    std::vector<std::pair<std::size_t, std::size_t>> elements;  // place, and which element of the key
  };
  [[nodiscard]] Layout layout(bool has_groups, bool has_span) const;

  void report_overflows(std::span<const data::ColumnPtr> results, const data::Rows& rows,
                        catalog::Effects& effects) const;

  std::shared_ptr<const AggregatePlan> plan_;
  std::array<std::optional<Layout>, 4> layouts_;  // by has_groups and 2 * has_span
};

/// Counts values that a call left out and warns of them; `rows` and `i` say where.
void report_left_out(const AggregatePlan& plan, std::size_t call, std::uint64_t left_out, const data::Rows& rows, std::size_t i,
                     catalog::OperatorContext& context);

/// The plan of `.aggregate` as an operator: what windows look for behind them.
class AggregateSpec final : public catalog::OperatorSpec,
                            public catalog::CarriesKey,
                            public catalog::UsesHistory,
                            public catalog::AggregatesWithTables,
                            public catalog::UsesKeys {
 public:
  AggregateSpec(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots) : plan_(std::move(plan)), roots_(roots) {}
  [[nodiscard]] const std::shared_ptr<const AggregatePlan>& plan() const { return plan_; }
  [[nodiscard]] const RootNumbers& roots() const { return roots_; }

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override;
  [[nodiscard]] std::string describe() const override { return plan_->describe(); }
  void collect_fields(catalog::FieldUse& use) const override { plan_->collect_fields(use); }
  [[nodiscard]] catalog::OperatorFlags flags() const override { return {.passes_event = false}; }
  [[nodiscard]] catalog::Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] catalog::OperatorSpecPtr partitioned(const catalog::PartitionKey& key) const override;
  [[nodiscard]] catalog::OperatorSpecPtr carrying(const catalog::ExpressionPtr& key) const override;
  [[nodiscard]] catalog::OperatorSpecPtr with_projection(const catalog::FieldUse& of_output) const override;
  [[nodiscard]] catalog::FieldUse fields_read(catalog::FieldUse of_output) const override;
  [[nodiscard]] std::string state_key() const override { return "aggregate"; }
  [[nodiscard]] std::string state_bound() const override { return "1 counter"; }
  [[nodiscard]] catalog::KeyUse key_use() const override { return plan_->key_use(); }
  [[nodiscard]] catalog::StateScope state_scope() const override { return catalog::StateScope::nothing(); }
  [[nodiscard]] std::optional<catalog::CarriedField> carried(std::string_view field) const override { return carried_field(*plan_, field); }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return plan_->history_use({}); }
  // ops/tables/aggregate_lookups.cpp
  [[nodiscard]] catalog::OperatorSpecPtr over_table(std::vector<catalog::BoundOperator> before,
                                                    const catalog::Globals& globals, SourceSpan at,
                                                    Diagnostics& diagnostics) const override;
  [[nodiscard]] EarlyLookups with_early_lookups() const override;

 private:
  std::shared_ptr<const AggregatePlan> plan_;
  RootNumbers roots_;
};

/// `spec`, if it is an aggregate that groups by the key of the window before it. Otherwise null.
[[nodiscard]] inline const AggregateSpec* aggregate_by_key(const catalog::OperatorSpec& spec,
                                                           const std::optional<catalog::PartitionKey>& key) {
  const auto* const aggregate = dynamic_cast<const AggregateSpec*>(&spec);
  if (aggregate == nullptr) return nullptr;
  const std::optional<catalog::PartitionKey>& grouping = aggregate->plan()->partition;
  return (grouping ? key && key->key == grouping->key : !key) ? aggregate : nullptr;
}

}  // namespace varpulis::ops
