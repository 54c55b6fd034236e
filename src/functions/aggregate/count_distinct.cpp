// count_distinct(x): how many different values there are.
#include "data/container_bytes.h"
#include "functions/inputs.h"
#include "functions/retractable.h"
#include "functions/value_set.h"
#include "functions/window/argument.h"
#include "functions/window/run_script.h"
#include "functions/window/value_table.h"
#include "state/keyed_items.h"

namespace varpulis::functions {
namespace {

class CountDistinct final : public catalog::Accumulator {
 public:
  explicit CountDistinct(bool skips_nulls) : skips_nulls_(skips_nulls) {}
  void add(Arguments arguments) override {
    if (arguments[0].is_missing() || (skips_nulls_ && arguments[0].is_null())) return;
    if (seen_.insert(arguments[0]).second) in_order_.push_back(arguments[0]);
  }
  [[nodiscard]] Value result() const override { return Value::integer(static_cast<std::int64_t>(in_order_.size())); }
  void reset() override {
    seen_.clear();
    in_order_.clear();
  }
  void save(state::SnapshotWriter& to) const override { to.put(Value::array(in_order_)); }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(load_array(from, in_order_));
    seen_ = ValueSet(in_order_.begin(), in_order_.end());
    return {};
  }

 private:
  bool skips_nulls_;
  ValueSet seen_;
  Array in_order_;  // as they came first, so that snapshots do not depend on hashes
};

class WindowedCountDistinct final : public catalog::WindowedAggregate {
 public:
  WindowedCountDistinct(bool sliding, bool skips_nulls) : sliding_(sliding), skips_nulls_(skips_nulls) {}

  void run(const catalog::WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results,
           std::size_t first) override {
    if (tables_.size() < script.slots) tables_.resize(script.slots);
    run_script(script, Kernel{tables_.data(), interner_, IdentityReader(argument(columns.added, 0), interner_),
                              IdentityReader(argument(columns.evicted, 0), interner_), results, first, skips_nulls_});
  }
  [[nodiscard]] bool wants_evicted() const override { return sliding_; }
  [[nodiscard]] std::uint64_t bytes() const override {
    return interner_.bytes() + data::nested_bytes(tables_, [](const Table& table) { return table.bytes(); });
  }
  void save(state::SnapshotWriter& to) const override {
    state::put_slots(to, tables_, [&](const Table& table) {
      to.put(std::uint64_t{table.size()});
      for (std::uint32_t entry = 0; entry < table.entries(); ++entry) {
        if (table[entry].count == 0) continue;
        to.put(identity::to_value(table[entry].identity, interner_));
        to.put(std::uint64_t{table[entry].count});
      }
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    tables_.clear();
    interner_ = Interner();
    std::uint64_t slots = 0;
    VARPULIS_CHECK(from.get(slots));
    for (std::uint64_t slot = 0; slot < slots; ++slot) {
      Table& table = tables_.emplace_back();
      std::uint64_t values = 0;
      VARPULIS_CHECK(from.get(values));
      for (std::uint64_t i = 0; i < values; ++i) {
        Value value;
        std::uint64_t count = 0;
        VARPULIS_CHECK(from.get(value));
        VARPULIS_CHECK(from.get(count));
        table[table.add(identity::of_value(value, interner_), interner_)].count = static_cast<std::uint32_t>(count);
      }
    }
    return {};
  }

 private:
  struct Nothing {};
  using Table = ValueTable<Nothing>;
  struct Kernel {
    Table* tables;
    Interner& interner;
    IdentityReader added, evicted;
    data::ColumnBuilder& results;
    std::size_t row;
    bool skips_nulls;
    Table* table = nullptr;

    [[nodiscard]] bool counts(const Column& column, std::size_t i) const {
      return skips_nulls ? !column.is_absent(i) : !column.is_missing(i);
    }
    void prefetch(std::uint32_t slot) const { __builtin_prefetch(&tables[slot], 1); }
    void prefetch_rows(std::uint32_t slot) const { tables[slot].prefetch(); }
    void enter(std::uint32_t slot) { table = &tables[slot]; }
    void leave(std::uint32_t) const {}
    void add(std::size_t i) {
      if (counts(added.column(), i)) table->add(added.at(i), interner);
    }
    void evict(std::size_t i, std::uint32_t rows) {
      for (const std::size_t end = i + rows; i < end; ++i) {
        if (counts(evicted.column(), i)) table->remove(table->find(evicted.at(i)), interner);
      }
    }
    void emit() { results.integer(row++, table->size()); }
    void clear() { table->clear(interner); }
  };

  bool sliding_, skips_nulls_;
  std::vector<Table> tables_;  // by slot
  Interner interner_;
};

/// The argument `nulls`; empty: not given.
std::string nulls_word(Arguments constants) {
  const Value word = constant(constants, 1);
  return word.kind() == Kind::text ? std::string(word.as_text()) : std::string();
}

std::unique_ptr<catalog::Accumulator> make(Arguments constants) {
  return std::make_unique<CountDistinct>(nulls_word(constants) == "skip");
}
std::unique_ptr<catalog::WindowedAggregate> make_windowed(Arguments constants, bool sliding) {
  return std::make_unique<WindowedCountDistinct>(sliding, nulls_word(constants) == "skip");
}

std::optional<std::string> check_nulls(Arguments constants) {
  const std::string word = nulls_word(constants);
  if (word.empty() || word == "skip" || word == "count") return std::nullopt;
  return "`nulls` must be `skip` or `count`, found `" + word + "`";
}

bool warns_of_null(Arguments constants) { return nulls_word(constants).empty(); }

}  // namespace

AggregateDescriptor count_distinct_aggregate() {
  return {
      .name = "count_distinct",
      .aliases = {"distinct_count"},
      .parameters =
          {{.name = "x", .summary = "The values to compare, of any type."},
           {.name = "nulls",
            .kind = ParameterKind::name,
            .required = false,
            .named = true,
            .summary =
                "`skip` ignores null, as SQL does; `count` counts it as a value. Default: count it, with a warning."}},
      .result = "int",
      .summary = "The number of distinct values.",
      .details =
          "Values are compared with ==, so 1 and 1.0 are the same value. Null counts as a value unless `nulls: skip` "
          "is set, and NaN counts once. "
          "Skips events without x. Stores every distinct value. Returns 0 if there are no values.",
      .example = "users: count_distinct(user)",
      .make = &make,
      .make_windowed = &make_windowed,
      .make_retractable =
          [](Arguments constants) { return retractable_count_distinct(nulls_word(constants) == "skip"); },
      .check = &check_nulls,
      .warns_of_null = &warns_of_null,
      .ignores_order = true,
  };
}

}  // namespace varpulis::functions
