// .collect(): turns each current list into one event. Stateless but for the number of roots made.
#include <numeric>

#include "catalog/carried_key.h"
#include "catalog/missing_history.h"
#include "data/event_times.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/explicit_cap.h"
#include "ops/windows/window_span.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct CollectOptions {
  std::size_t events_max = data::array_elements_max;
  bool tells_span = false;      // where the lists are windows
  bool with_times = false;      // later operators read `timestamp` of the elements
  ExpressionPtr key = nullptr;  // a result carries that of its first row; null: none
};

class Collect final : public Operator {
 public:
  Collect(RootNumbers roots, std::shared_ptr<const std::string> type, CollectOptions options)
      : roots_(roots), type_(std::move(type)), options_(std::move(options)) {}

  void process(const data::Rows& given, OperatorContext& context, Emitter& out) override {
    const data::Rows rows = options_.with_times ? data::with_event_times(given) : given;
    auto items = std::make_shared<data::Column>();
    items->kind = data::ColumnKind::dynamic;
    auto keys = std::make_shared<data::Keys>();
    keys->first_position = rows.keys->first_position;
    std::vector<std::uint32_t> members(rows.size());
    std::iota(members.begin(), members.end(), 0U);
    std::vector<std::uint32_t> first;  // of each list, in the batch
    std::vector<std::uint32_t> begins;  // the same among `rows`
    for_each_list(rows, [&](std::size_t begin, std::size_t end) {
      const std::size_t kept = std::min(end, begin + options_.events_max);
      first.push_back(rows.row(begin));
      begins.push_back(static_cast<std::uint32_t>(begin));
      data::Array elements;
      elements.reserve(kept - begin);
      for (std::size_t i = begin; i < kept; ++i) {
        elements.push_back(data::Value::map(row_as_map(*rows.batch, rows.row(i))));
      }
      items->values.push_back(data::Value::array(std::move(elements)));
      if (kept < end) report_left_out(rows, begin, end - kept, context);
      add_summary_key(*keys, rows, std::span(members).subspan(begin, end - begin), roots_,
                      kept < end ? data::Keys::truncated : std::uint8_t{0});
    });
    const std::size_t lists = items->values.size();
    items->rows = static_cast<std::uint32_t>(lists);
    auto batch = std::make_shared<data::Batch>();
    batch->schema = schema_;
    batch->rows = items->rows;
    batch->columns.push_back(std::move(items));
    data::Rows made;
    made.batch = std::move(batch);
    if (options_.tells_span) {
      if (const WindowSpan span = window_span_of(*rows.batch, first.data(), first.size())) made.batch = with_window_span(std::move(made.batch), span);
    }
    if (options_.key) {
      const data::ColumnPtr of_rows = key_values(*options_.key, given, context.evaluation);
      made.batch = with_key_column(*made.batch, data::gather(*of_rows, begins.data(), begins.size()));
    }
    made.keys = std::move(keys);
    made.selection = data::Selection::all(lists);
    made.type = type_;
    out.emit(std::move(made));
  }

  void save(state::SnapshotWriter& to) const override { roots_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return roots_.load(from); }

 private:
  static void report_left_out(const data::Rows& rows, std::size_t begin, std::size_t count, OperatorContext& context) {
    context.effects.count(Counter::left_out_of_array, count);
    context.effects.warn_once(rows, begin, "collect left out",
                              fmt::format(".collect omitted {} events because its array is full. Hint: raise "
                                          "`max:`, or use a smaller window",
                                          count));
  }

  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
  CollectOptions options_;
  data::SchemaPtr schema_ = std::make_shared<const data::Schema>(std::vector<std::string>{"items"});
};

class CollectSpec final : public OperatorSpec, public CarriesKey, public catalog::UsesHistory {
 public:
  CollectSpec(RootNumbers roots, std::shared_ptr<const std::string> type, CollectOptions options)
      : roots_(roots), type_(std::move(type)), options_(std::move(options)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    return std::make_unique<Collect>(roots_, type_, options_);
  }
  [[nodiscard]] OperatorSpecPtr carrying(const ExpressionPtr& key) const override {
    CollectOptions options = options_;
    options.key = key;
    return std::make_shared<CollectSpec>(roots_, type_, std::move(options));
  }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return is_of_hidden_key(field) ? carried_key(options_.key, field) : std::nullopt;
  }
  [[nodiscard]] std::string describe() const override {
    return options_.events_max == data::array_elements_max ? std::string("collect()")
                                                           : fmt::format("collect(max: {})", options_.events_max);
  }
  void collect_fields(FieldUse& use) const override {
    use.everything = true;
    if (options_.key) options_.key->collect_fields(use);
    if (options_.tells_span) use.fields.insert(window_span_names.begin(), window_span_names.end());
  }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    CollectOptions options = options_;
    options.tells_span = options.tells_span || reads_window_span(of_output);
    options.with_times = options.with_times || of_output.fields.contains(FieldUse::times_of_elements);
    if (options.tells_span == options_.tells_span && options.with_times == options_.with_times) return nullptr;
    return std::make_shared<CollectSpec>(roots_, type_, options);
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.passes_event = false}; }
  [[nodiscard]] Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] std::string state_key() const override { return "collect"; }
  [[nodiscard]] std::string state_bound() const override { return "1 counter"; }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return {.lists_rows = true}; }

 private:
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
  CollectOptions options_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  const CollectOptions options{.events_max = explicit_cap(call, "max", diagnostics).value_or(data::array_elements_max)};
  return std::make_shared<CollectSpec>(RootNumbers(call), std::make_shared<const std::string>(call.stream), options);
}

}  // namespace

OperatorDescriptor collect_operator() {
  return {
      .name = "collect",
      .topic = OperatorTopic::windows,
      .parameters = {{.name = "max",
                      .kind = ParameterKind::integer,
                      .required = false,
                      .named = true,
                      .summary = "The maximum number of events. Default: 10,000."}},
      .summary = "Turns the current list of events into one event with the array `items`.",
      .details =
          "The list is the latest output of `.window` or `.process`; a single event is a list of one. Each element is "
          "a map of one event's "
          "fields, in list order. The result has the timestamp of the last event. Events beyond `max` are omitted, "
          "counted and reported, and the "
          "output then carries `_truncated: true`.",
      .example = "stream Batches = Order .window(2) .collect() .emit(items: items)",
      .example_input = R"(
          @0s Order {id: 1, amount: 20}
          @1m Order {id: 2, amount: 50}
      )",
      .traits = {.stateful = true, .before_arrow = BeforeArrow::refused},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
