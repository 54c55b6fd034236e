// min(x) and max(x).
#include <deque>
#include <functional>

#include "data/container_bytes.h"
#include "data/quantity.h"
#include "functions/inputs.h"
#include "functions/of_quantities.h"
#include "functions/retractable.h"
#include "functions/window/two_stacks.h"
#include "state/keyed_items.h"

namespace varpulis::functions {
namespace {

constexpr std::string_view integers_follow = "integers";

/// Whether the value is an int that a float may round, or to which another int may be rounded.
bool is_large_integer(const Value& value) {
  return value.kind() == Kind::integer &&
         (value.as_integer() >= data::exact_integer_max || value.as_integer() <= -data::exact_integer_max);
}

/// Extremes are computed in floats. `large`: the best of the large ints, which may be what `rounded` stands for.
Value exact_extreme(double rounded, std::optional<std::int64_t> large) {
  return large && static_cast<double>(*large) == rounded ? data::real_unless_rounded(Value::integer(*large))
                                                         : Value::real(rounded);
}

/// Keeps the first of the best numbers, and of the best timestamps, which count where there is no number.
template <typename Better>
class Extreme final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override {
    if (arguments[0].kind() == data::Kind::timestamp) {
      const std::int64_t time = arguments[0].as_time().ns;
      if (!any_time_ || Better()(time, time_)) time_ = time;
      any_time_ = true;
      return;
    }
    if (!is_numeric_input(arguments[0])) return;
    const double x = arguments[0].as_double();
    if (is_large_integer(arguments[0]) && (!large_ || Better()(arguments[0].as_integer(), *large_)))
      large_ = arguments[0].as_integer();
    if (any_ && !Better()(x, best_)) return;
    any_ = true;
    best_ = x;
  }
  [[nodiscard]] Value result() const override {
    if (any_) return exact_extreme(best_, large_);
    return any_time_ ? Value::timestamp({time_}) : Value::null();
  }
  void reset() override {
    any_ = any_time_ = false;
    large_.reset();
  }
  void save(state::SnapshotWriter& to) const override {
    if (large_) {
      to.section(integers_follow);
      to.put(*large_);
    }
    to.put(any_);
    if (any_time_) {
      to.put(std::numeric_limits<double>::quiet_NaN());  // no best number: a time follows
      to.put(time_);
    }
    to.put(best_);
  }
  Result<void> load(state::SnapshotReader& from) override {
    large_.reset();
    if (state::SnapshotReader after = from; after.section(integers_follow).ok()) {
      from = after;
      VARPULIS_CHECK(from.get(large_.emplace()));
    }
    VARPULIS_CHECK(from.get(any_));
    VARPULIS_CHECK(from.get(best_));
    any_time_ = best_ != best_;
    if (!any_time_) return {};
    VARPULIS_CHECK(from.get(time_));
    return from.get(best_);
  }

 private:
  bool any_ = false, any_time_ = false;
  double best_ = 0;
  std::int64_t time_ = 0;
  std::optional<std::int64_t> large_;  // the best int that `best_` may have rounded
};

template <typename Better>
std::unique_ptr<catalog::Accumulator> make(Arguments) {
  return of_quantities(std::make_unique<Extreme<Better>>());
}

/// Of a window: the first of the best numbers. A front entry is the best of its rows, NaN where none of them is a number.
template <typename Better>
struct WindowedExtreme {
  static constexpr double worst = Better()(0.0, 1.0) ? std::numeric_limits<double>::infinity() : -std::numeric_limits<double>::infinity();
  static constexpr std::size_t entry_words = 1;
  struct Running {
    double best = worst;
    std::uint64_t any = 0;  // 1: there is a number
  };

  static void add(Running& running, Number number) {
    const double x = number.as_double();
    running.best = Better()(x, running.best) ? x : running.best;
    running.any |= x == x ? 1U : 0U;
  }
  static bool has_number(const Running& running) { return running.any != 0; }
  static bool is_number(const std::uint64_t* entry, bool) { return !std::isnan(std::bit_cast<double>(*entry)); }
  static void store(std::uint64_t* entry, Number number) { *entry = std::bit_cast<std::uint64_t>(number.as_double()); }
  static Running flip(std::uint64_t* ring, std::uint32_t mask, std::uint32_t head, std::uint32_t rows, const Running&) {
    double best = std::numeric_limits<double>::quiet_NaN();
    for (std::uint32_t i = rows; i-- > 0;) {
      std::uint64_t& entry = ring[(head + i) & mask];
      const auto x = std::bit_cast<double>(entry);
      best = Better()(best, x) || x != x ? best : x;
      entry = std::bit_cast<std::uint64_t>(best);
    }
    return {};
  }
  static bool result(const Running& running, const std::uint64_t* front, double& value) {
    value = running.best;
    if (front == nullptr) return running.any != 0;
    const auto best = std::bit_cast<double>(*front);
    if (best != best) return running.any != 0;
    value = Better()(running.best, best) ? running.best : best;
    return true;
  }
  static void save(const Running& running, state::SnapshotWriter& to) {
    to.put(running.any);
    to.put(running.best);
  }
  static Result<void> load(Running& running, state::SnapshotReader& from) {
    VARPULIS_CHECK(from.get(running.any));
    return from.get(running.best);
  }
};

bool is_timestamp(const Value& value) { return value.kind() == Kind::timestamp; }

/// Of a window, the values that floats cannot hold, timestamps or large ints: those that are better than all after them, oldest first.
template <typename Better, bool (*IsWanted)(const Value&)>
class WindowedWords {
 public:
  /// `rows`: how many each window has, none of them wanted.
  explicit WindowedWords(const std::vector<std::uint64_t>& rows) {
    for (const std::uint64_t each : rows) windows_.push_back({.end = each, .best = {}});
  }
  /// Calls emit(number, best) for each result. `added`: null where no row joins.
  template <typename Emit>
  void run(const catalog::WindowScript& script, const Column* added, Emit emit) {
    if (windows_.size() < script.slots) windows_.resize(script.slots);
    std::size_t row = 0, result = 0;
    for (const catalog::WindowStep& step : script.steps) {
      Window& window = windows_[step.slot];
      if ((step.what & catalog::WindowStep::add) != 0) add(window, added->value(row++));
      window.begin += step.evictions;
      while (!window.best.empty() && window.best.front().row < window.begin) window.best.pop_front();
      if ((step.what & catalog::WindowStep::emit) != 0) emit(result++, window.best.empty() ? std::nullopt : std::optional(window.best.front().time));
      if ((step.what & catalog::WindowStep::clear) != 0) window = {};
    }
  }
  [[nodiscard]] std::uint64_t bytes() const {
    return data::nested_bytes(windows_, [](const Window& window) { return data::deque_bytes(window.best); });
  }
  void save(state::SnapshotWriter& to) const {
    state::put_slots(to, windows_, [&](const Window& window) {
      to.put(window.begin);
      to.put(window.end);
      to.put(std::uint64_t{window.best.size()});
      for (const Candidate& each : window.best) {
        to.put(each.row);
        to.put(each.time);
      }
    });
  }
  Result<void> load(state::SnapshotReader& from) {
    std::uint64_t windows = 0;
    VARPULIS_CHECK(from.get(windows));
    for (std::uint64_t i = 0; i < windows; ++i) {
      Window window;
      std::uint64_t candidates = 0;
      VARPULIS_CHECK(from.get(window.begin));
      VARPULIS_CHECK(from.get(window.end));
      VARPULIS_CHECK(from.get(candidates));
      for (std::uint64_t c = 0; c < candidates; ++c) {
        Candidate candidate;
        VARPULIS_CHECK(from.get(candidate.row));
        VARPULIS_CHECK(from.get(candidate.time));
        window.best.push_back(candidate);
      }
      windows_.push_back(std::move(window));
    }
    return {};
  }

 private:
  struct Candidate {
    std::uint64_t row = 0;
    std::int64_t time = 0;
  };
  struct Window {
    std::uint64_t begin = 0, end = 0;  // rows, counted since it was empty
    std::deque<Candidate> best;
  };
  static void add(Window& window, const Value& value) {
    const std::uint64_t row = window.end++;
    if (!IsWanted(value)) return;
    const auto time = static_cast<std::int64_t>(value.bits());
    while (!window.best.empty() && Better()(time, window.best.back().time)) window.best.pop_back();
    window.best.push_back({.row = row, .time = time});
  }

  std::vector<Window> windows_;  // by slot
};

/// Numbers are compared as floats. From the first timestamp on, timestamps are tracked too, and are the result where there is no number.
/// Large ints are tracked likewise, and make the result exact.
template <typename Better, typename Numbers>
class WindowedExtremes final : public NumberAggregate {
 public:
  void run(const catalog::WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results, std::size_t first) override {
    const ColumnPtr& added = columns.added[0];
    if (!times_ && added != nullptr && has_times(*added)) times_.emplace(rows());
    if (!large_ && added != nullptr && has_large_integers(*added)) large_.emplace(rows());
    if (!times_ && !large_) return numbers_.run(script, columns, results, first);
    data::ColumnBuilder of_numbers;
    numbers_.run(script, columns, of_numbers, 0);
    const ColumnPtr numbers = of_numbers.finish(script.emitted);
    std::vector<std::optional<std::int64_t>> times(script.emitted), large(script.emitted);
    if (times_)
      times_->run(script, added.get(), [&](std::size_t i, std::optional<std::int64_t> best) { times[i] = best; });
    if (large_)
      large_->run(script, added.get(), [&](std::size_t i, std::optional<std::int64_t> best) { large[i] = best; });
    for (std::size_t i = 0; i < script.emitted; ++i) {
      if (!numbers->is_absent(i)) results.value(first + i, exact_extreme(numbers->value(i).as_real(), large[i]));
      else if (times[i]) results.timestamp(first + i, {*times[i]});
      else results.null(first + i);
    }
  }
  [[nodiscard]] std::uint64_t bytes() const override {
    return numbers_.bytes() + (times_ ? times_->bytes() : 0) + (large_ ? large_->bytes() : 0);
  }
  [[nodiscard]] std::vector<HeldRows> held() const override { return numbers_.held(); }
  void save(state::SnapshotWriter& to) const override {
    if (state::in_any_shard(to, large_.has_value())) {
      to.section(integers_follow);
      save_words(large_, to);
    }
    if (state::in_any_shard(to, times_.has_value())) {
      to.put(times_follow);
      save_words(times_, to);
    }
    numbers_.save(to);
  }
  Result<void> load(state::SnapshotReader& from) override {
    times_.reset();
    large_.reset();
    if (state::SnapshotReader marked = from; marked.section(integers_follow).ok()) {
      from = marked;
      VARPULIS_CHECK(large_.emplace(std::vector<std::uint64_t>()).load(from));
    }
    state::SnapshotReader after = from;
    std::uint64_t mark = 0;
    VARPULIS_CHECK(after.get(mark));
    if (mark == times_follow) {
      from = after;
      VARPULIS_CHECK(times_.emplace(std::vector<std::uint64_t>()).load(from));
    }
    return numbers_.load(from);
  }

 private:
  static constexpr std::uint64_t times_follow = ~std::uint64_t{0};  // where numbers alone have how many windows there are

  template <typename Words>
  void save_words(const std::optional<Words>& words, state::SnapshotWriter& to) const {
    if (words) words->save(to);
    else Words(rows()).save(to);
  }
  static bool has_times(const Column& column) {
    if (column.kind != ColumnKind::dynamic) return column.kind == ColumnKind::timestamp;
    return std::ranges::any_of(column.values, &is_timestamp);
  }
  static bool has_large_integers(const Column& column) {
    if (column.kind != ColumnKind::number) return std::ranges::any_of(column.values, &is_large_integer);
    if (column.numbers == data::Numbers::reals) return false;
    // One branch-free pass excludes most columns of ints.
    constexpr auto half = static_cast<std::uint64_t>(data::exact_integer_max / 2);
    std::uint64_t bits = 0;
    for (std::size_t row = 0; row < column.rows; ++row) bits |= column.words[row] + half;
    for (std::size_t row = 0; bits >= 2 * half && row < column.rows; ++row) {
      if (!column.is_absent(row) && column.is_integer(row) &&
          is_large_integer(Value::integer(column.as_integers()[row])))
        return true;
    }
    return false;
  }
  [[nodiscard]] std::vector<std::uint64_t> rows() const {
    if constexpr (requires { numbers_.rows(); }) return numbers_.rows();
    else return {};  // none leaves
  }

  Numbers numbers_{WindowedExtreme<Better>()};
  std::optional<WindowedWords<Better, &is_timestamp>> times_;
  std::optional<WindowedWords<Better, &is_large_integer>> large_;
};

template <typename Better>
std::unique_ptr<catalog::WindowedAggregate> make_windowed(Arguments, bool sliding) {
  using Operation = WindowedExtreme<Better>;
  if (sliding) return windows_of_quantities([] { return std::make_unique<WindowedExtremes<Better, WindowedStacks<Operation>>>(); }, true);
  return windows_of_quantities([] { return std::make_unique<WindowedExtremes<Better, WindowedRunning<Operation>>>(); }, false);
}

}  // namespace

AggregateDescriptor min_aggregate() {
  return {
      .name = "min",
      .parameters = {{.name = "x", .summary = "The numbers, durations or timestamps to compare."}},
      .result = "float",
      .summary = "The smallest number.",
      .details =
          "Returns a float, even for integers, unless a float cannot represent the integer exactly. Returns a duration "
          "for durations. Timestamps "
          "are used only if there are no numbers or durations. Skips null, NaN, missing values and other types. "
          "Returns null if there are no "
          "values.",
      .example = "fastest: min(ms)",
      .make = &make<std::less<>>,
      .make_windowed = &make_windowed<std::less<>>,
      .make_retractable = &retractable_min,
      .ignores_order = true,
  };
}

AggregateDescriptor max_aggregate() {
  return {
      .name = "max",
      .parameters = {{.name = "x", .summary = "The numbers, durations or timestamps to compare."}},
      .result = "float",
      .summary = "The greatest number.",
      .details =
          "Returns a float, even for integers, unless a float cannot represent the integer exactly. Returns a duration "
          "for durations. Timestamps "
          "are used only if there are no numbers or durations. Skips null, NaN, missing values and other types. "
          "Returns null if there are no "
          "values.",
      .example = "slowest: max(ms)",
      .make = &make<std::greater<>>,
      .make_windowed = &make_windowed<std::greater<>>,
      .make_retractable = &retractable_max,
      .ignores_order = true,
  };
}

}  // namespace varpulis::functions
