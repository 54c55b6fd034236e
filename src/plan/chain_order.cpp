#include "plan/chain_order.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "catalog/key_fields.h"
#include "catalog/rewrite.h"
#include "plan/key_routing.h"
#include "plan/table_links.h"

namespace varpulis::plan {
namespace {

using catalog::OperatorFlags;
using catalog::OperatorSpecPtr;
using catalog::SortKey;

std::int64_t saturated_sum(std::int64_t a, std::uint64_t b) {
  std::int64_t sum = 0;
  return __builtin_add_overflow(a, b, &sum) ? INT64_MAX : sum;
}

/// The fields of an operator's key; empty if it has none, or computes it.
std::vector<std::string> key_fields_of(const catalog::OperatorSpec& spec) {
  const catalog::StateScope scope = spec.state_scope();
  return scope.keys.empty() ? std::vector<std::string>() : catalog::fields_of_key(*scope.keys.front());
}

/// What is known about the rows at one point of a stream, if the input is sorted.
struct RowOrder {
  bool is_held = false;        // an earlier operator has a frontier
  bool has_deadlines = false;  // and deadlines that emit rows
  bool has_ticks = false;
  bool is_sorted = true;  // by timestamp
  bool is_due_order = true;
  /// Rows pass while the time of the operators waits for a quiet stream, so they can overtake deadlines.
  bool overtakes_deadlines = false;
  /// If only an aggregating window has mixed the timestamps of its keys: that window, and the operators since.
  std::vector<OperatorSpecPtr> since_keyed_window;
  /// If only tumbling windows on a grid have mixed them: a common multiple of their sizes. Otherwise 0.
  std::int64_t grid = 0;

  /// Whether a window with this key gets the rows of each key in timestamp order.
  [[nodiscard]] bool is_sorted_by_key(std::vector<std::string> fields) const {
    if (since_keyed_window.empty()) return false;
    for (const OperatorSpecPtr& spec : std::views::reverse(since_keyed_window)) {
      for (std::string& field : fields) field = spec->carried(field).value_or(catalog::CarriedField()).name;
    }
    const std::vector<std::string> earlier = key_fields_of(*since_keyed_window.front());
    return !earlier.empty() && std::ranges::all_of(earlier, [&](const std::string& field) {
      return std::ranges::count(fields, field) > 0;
    });
  }

  [[nodiscard]] SortKey missing_order(const catalog::OperatorSpec& spec, const OperatorFlags& flags) const {
    if (flags.orders_itself) return SortKey::none;
    if (!flags.takes_timestamp_order) return flags.needs_order && !is_due_order ? SortKey::due_time : SortKey::none;
    if (is_sorted) return SortKey::none;
    if (!flags.is_time_window || flags.closes_keys_together) return SortKey::timestamp;
    const std::int64_t size = spec.state_scope().tumbling_size;
    const bool is_nested = grid > 0 && size > 0 && size % grid == 0 && flags.ignores_order_in_window;
    return is_nested || is_sorted_by_key(key_fields_of(spec)) ? SortKey::none : SortKey::timestamp;
  }

  void pass(const OperatorSpecPtr& spec, const OperatorFlags& flags) {
    if (!since_keyed_window.empty()) since_keyed_window.push_back(spec);
    if (!flags.holds_rows) return;
    is_held = true;
    has_deadlines = has_deadlines || flags.needs_time;
    if (flags.sorts_by == SortKey::due_time) is_due_order = true;
    else if (flags.sorts_by == SortKey::timestamp) sort();
    else if (flags.is_time_window) pass_window(spec, flags);
    else if (flags.needs_time || !flags.aggregates) mix();  // an aggregate of a count window is not delayed
    if (flags.needs_time && flags.sorts_by == SortKey::none && overtakes_deadlines) is_due_order = false;
  }

  void mix() {
    is_sorted = false;
    since_keyed_window.clear();
    grid = 0;
  }

 private:
  void sort() {
    mix();
    is_sorted = is_due_order = true;
    overtakes_deadlines = false;
  }

  void pass_window(const OperatorSpecPtr& spec, const OperatorFlags& flags) {
    const catalog::StateScope scope = spec->state_scope();
    const bool is_on_grid = is_sorted || flags.orders_itself || (grid > 0 && scope.tumbling_size % grid == 0);
    sort();
    if (scope.rows == catalog::StateScope::Rows::all && flags.aggregates && !flags.closes_keys_together) return;
    is_sorted = false;
    if (flags.aggregates) since_keyed_window = {spec};
    if (is_on_grid) grid = scope.tumbling_size;
  }
};

class ChainOrdering {
 public:
  ChainOrdering(Plan& plan, const sema::BoundProgram& program) : plan_(plan), program_(program) {}

  void run() {
    for (Stage& stage : plan_.stages) add_reorders(stage);
    for (std::size_t rank = plan_.stages.size(); rank-- > 0;) {
      Stage& stage = plan_.stages[rank];
      place_operators(stage);
      const bool follows_time = stage.settings.event_time || has_flag(stage, &OperatorFlags::needs_time);
      for (const std::uint32_t producer : stage.upstream) {
        plan_.stages[producer].has_timed_readers |= follows_time;
        plan_.stages[producer].is_awaited |= stage.is_awaited;
      }
      for (const std::uint32_t filler : stage.awaited)
        plan_.stages[filler].has_timed_readers = plan_.stages[filler].is_awaited = true;
    }
    for (Stage& stage : plan_.stages) find_delays(stage);
  }

 private:
  static bool has_flag(const Stage& stage, bool OperatorFlags::* flag) {
    return std::ranges::any_of(stage.operators, [&](const auto& each) { return each.spec->flags().*flag; });
  }

  /// Also tells the inputs whether they have a frontier.
  RowOrder order_of_input(Stage& stage) const {
    std::set<std::uint32_t> producers;
    bool reads_events = false;
    for (Input& input : stage.inputs) {
      reads_events = reads_events || std::ranges::binary_search(stage.input_types, input.type);
      std::set<std::string> time_types;
      bool has_frontier = false;
      for (const std::uint32_t rank : stage.upstream) {
        if (!produces(plan_.stages[rank], input.type)) continue;
        producers.insert(rank);
        has_frontier = has_frontier || orders_[rank].is_held || orders_[rank].has_ticks;
        time_types.insert(plan_.stages[rank].raw_types.begin(), plan_.stages[rank].raw_types.end());
      }
      if (has_frontier) input.time_types.assign(time_types.begin(), time_types.end());
    }
    if (producers.size() == 1 && !reads_events) return orders_[*producers.begin()];
    RowOrder order;
    for (const std::uint32_t rank : producers) {
      order.is_held = order.is_held || orders_[rank].is_held;
      order.has_deadlines = order.has_deadlines || orders_[rank].has_deadlines;
      order.has_ticks = order.has_ticks || orders_[rank].has_ticks;
      order.is_sorted = order.is_sorted && orders_[rank].is_sorted;
    }
    if (order.has_deadlines) {
      order.is_sorted = order.is_due_order = false;
      order.overtakes_deadlines = true;
    }
    return order;
  }

  void add_reorders(Stage& stage) {
    RowOrder order = order_of_input(stage);
    order.has_ticks = order.has_ticks || std::ranges::count(plan_.timers, stage.rank, &Timer::stage) > 0;
    std::vector<catalog::ChainPlace>& places = places_.emplace_back();
    bool follows_held_rows = order.is_held && !stage.settings.event_time;
    bool has_awaited_tables = false;
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      OperatorFlags flags = catalog::fused_flags(stage.operators, op);
      const bool awaits = !has_awaited_tables && awaits_table(plan_, stage, stage.operators[op]);
      const SortKey missing = order.missing_order(*stage.operators[op].spec, flags);
      for (const SortKey key : {awaits && missing != SortKey::due_time ? SortKey::due_time : SortKey::none, missing}) {
        if (key == SortKey::none) continue;
        const OperatorSpecPtr& spec =
            key == SortKey::due_time ? program_.reorder_by_due_time : program_.reorder_by_timestamp;
        stage.operators.insert(stage.operators.begin() + static_cast<std::ptrdiff_t>(op),
                               {.name = std::string(added_reorder_name), .spec = spec, .at = stage.operators[op].at});
        stage.is_awaited = stage.is_awaited || key == SortKey::due_time;
        order.pass(spec, spec->flags());
        places.emplace_back();
        ++op;
      }
      places.push_back({.has_delayed_input = !order.is_sorted, .follows_held_rows = follows_held_rows});
      order.pass(stage.operators[op].spec, flags);
      if (flags.holds_rows) follows_held_rows = flags.sorts_by == SortKey::none;
      has_awaited_tables = (has_awaited_tables || awaits) && !flags.holds_rows;
    }
    orders_.push_back(std::move(order));
  }

  /// From the last operator to the first, because an operator may need time only where its input is delayed.
  void place_operators(Stage& stage) {
    bool has_timed_readers = stage.has_timed_readers;
    for (std::size_t op = stage.operators.size(); op-- > 0;) {
      catalog::ChainPlace place = places_[stage.rank][op];
      OperatorSpecPtr& spec = stage.operators[op].spec;
      place.has_waiting_readers =
          has_timed_readers && spec->holds_rows() && !catalog::fused_flags(stage.operators, op).aggregates;
      if (place.has_delayed_input || place.follows_held_rows || place.has_waiting_readers) {
        if (OperatorSpecPtr placed = spec->in_chain(place)) spec = std::move(placed);
      }
      has_timed_readers = has_timed_readers || spec->needs_time();
    }
  }

  void find_delays(Stage& stage) const {
    if (const auto& event_time = stage.settings.event_time) {
      for (const Input& input : stage.inputs)
        stage.watermark_bound = std::max(stage.watermark_bound, saturated_sum(0, input.out_of_order));
      stage.watermark_bound = saturated_sum(stage.watermark_bound, event_time->per_key);
    }
    std::int64_t upstream_bound = 0;
    std::vector<std::uint32_t> earlier;
    std::ranges::set_union(stage.upstream, stage.followed, std::back_inserter(earlier));
    for (const std::uint32_t rank : earlier) {
      const Stage& producer = plan_.stages[rank];
      if (!has_flag(producer, &OperatorFlags::holds_rows)) continue;
      upstream_bound = std::max(upstream_bound, producer.watermark_bound);
      for (const catalog::BoundOperator& each : producer.operators)
        stage.frontier_lag = saturated_sum(stage.frontier_lag, each.spec->flags().frontier_lag);
    }
    stage.due_delay =
        std::max(stage.watermark_bound, saturated_sum(upstream_bound, static_cast<std::uint64_t>(stage.frontier_lag)));
  }

  Plan& plan_;
  const sema::BoundProgram& program_;
  std::vector<RowOrder> orders_;                          // by rank: after the last operator
  std::vector<std::vector<catalog::ChainPlace>> places_;  // by rank and operator
};

}  // namespace

void order_chains(Plan& plan, const sema::BoundProgram& program) { ChainOrdering(plan, program).run(); }

}  // namespace varpulis::plan
