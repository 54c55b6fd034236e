// Without fast paths there is no prefilter, so those runs are the reference.
#include "runtime/prefilter.h"

#include <random>

#include "catalog/precomputed.h"
#include "engine/precompute.h"
#include "engine/testing/program_run.h"
#include "os/thread_pool.h"
#include "plan/prefilter_plan.h"
#include "runtime/shared_resources.h"

namespace varpulis::engine {
namespace {

class RandomStringRules {
 public:
  explicit RandomStringRules(std::mt19937& random) : random_(random) {}

  std::string program(int rules = 60) {
    std::string text =
        "const PARTS = [\"ab\", \"1\"]\nvar part = \"b\"\nfn odd(v: int) -> bool:\n    return v / 0 > 1\n\n"
        "stream Some = T .where(n > 0)\n";
    for (int i = 0; i < rules; ++i) {
      text += fmt::format("stream R{} = ", i);
      text += expand(pick({"T .where(C)", "T .where(C)", "T .where(C) .where(C)", "T where (C)", "Some .where(C)",
                           "Some where (C)", "T .where(C) .where(prev(n) == 1)", "Some .where(C) .where(C)",
                           "merge(stream a = T .where(C), stream b = Some .where(C))",
                           "T .where(C) .partition_by(n) .where(prev(x) != x)"}),
                     0);
      text += " .emit(n: n)\n";
    }
    return text;
  }

  data::Value value(bool is_regular) {
    using data::Value;
    switch (is_regular ? 9 : random_() % 16) {
      case 0: return {};
      case 1: return Value::null();
      case 2: return Value::integer(1);
      case 3: return Value::array({Value::text(word()), Value::text(word())});
      case 4: return Value::text(R"({"k": "ab"})");
      case 5: {
        data::Map map;
        map.set("k", Value::text(word()));
        return Value::map(std::move(map));
      }
      default: return Value::text(word());
    }
  }

 private:
  std::string_view pick(const std::vector<std::string_view>& choices) { return choices[random_() % choices.size()]; }

  std::string word() {
    std::string text;
    for (std::size_t left = random_() % 4; left > 0; --left) text += pick({"a", "a", "b", "A", "1", "2", "É"});
    return text;
  }

  std::string_view condition(int depth) {
    if (depth < 3 && random_() % 3 != 0) return pick({"(C and C)", "(C and C)", "(C or C)", "(not (C))"});
    if (random_() % 6 == 0) {
      return pick({"n > 1", "X is null", "X is not null", "x < y", "odd(n)", "random() < 0.5", "any([x], e => e > 1)",
                   "contains(X, part)", "equals_any(X, X)", "true", "y"});
    }
    return pick({"contains(X, W)", "starts_with(X, W)", "ends_with(X, W)", "X == W", "W != X", "W in X", "X in W",
                 "X not in [W, W]", "contains_any(X, L)", "contains_all(X, L)", "equals_any(X, L)",
                 "starts_with_any(X, L)", "ends_with_any(X, L)", "wildcard_match(X, [G, G])", "regex_match(X, R)",
                 "regex_match_any(X, [R, R])"});
  }

  /// Replaces the capital letters that stand for random parts.
  std::string expand(std::string_view form, int depth) {
    std::string text;
    for (const char c : form) {
      switch (c) {
        case 'C': text += expand(condition(depth), depth + 1); break;
        case 'X':
          text += pick({"x", "y", "lower(x)", "casefold(x)", "casefold(y)", "y.k", "T.x", "n", "absent",
                        "coalesce(y, \"a\")", "coalesce(y, \"b\")", "event_text()"});
          break;
        case 'W': text += '"' + word() + '"'; break;
        case 'L': text += random_() % 6 == 0 ? "PARTS" : expand(pick({"[W, W]", "[W, W, 1]", "W", "[]"}), depth); break;
        case 'G': text += fmt::format("\"{}\"", pick({"a*", "*b", "*ab*", "a*a", "?a*", "??", "", "*1*a*"})); break;
        case 'R': text += fmt::format("\"{}\"", pick({"^a+b", "(?i)aa", "A.?1", "(?i)é", "b|12", "^..$"})); break;
        default: text += c;
      }
    }
    return text;
  }

  std::mt19937& random_;
};

std::shared_ptr<runtime::Prefilter> prefilter_for(const std::vector<const plan::Plan*>& plans) {
  return runtime::Prefilter::make(plans);
}

std::shared_ptr<const plan::Plan> string_rule_plan(const std::string& program) {
  return compile("main.vpl", program, testing::every_extension(), {}).plan;
}

void put_event_field(data::TypeBuilder& type, std::string_view name, const data::Value& value) {
  if (auto* const column = type.field(name); column != nullptr && !value.is_missing()) column->value(type.row(), value);
}

TEST(Prefilter, changes_no_output_counter_or_warning) {
  for (std::uint32_t seed = 0; seed < 20; ++seed) {
    std::mt19937 generator(seed);
    RandomStringRules random(generator);
    const std::string program = random.program();
    SCOPED_TRACE(fmt::format("seed {}\n{}", seed, program));
    const auto plan = string_rule_plan(program);
    ASSERT_NE(plan, nullptr);
    ASSERT_NE(prefilter_for({plan.get()}), nullptr);
    const bool is_long = seed % 10 == 0;  // enough for dictionary codes, and for evaluation in pieces
    std::vector<std::array<data::Value, 2>> events(is_long ? 1200 : 70);
    for (auto& event : events) event = {random.value(seed % 2 == 0), random.value(is_long)};
    const auto add_event = [&](data::EpochBuilder& builder, std::size_t i) {
      data::TypeBuilder& type = builder.type("T");
      put_event_field(type, "x", events[i][0]);
      put_event_field(type, "y", events[i][1]);
      put_event_field(type, "n", data::Value::integer(static_cast<std::int64_t>(i % 3)));
      builder.end_event(type, {static_cast<std::int64_t>(i) * ns_per_s});
    };
    const std::uint32_t epoch = std::array{2000U, 1U, 7U, 20U, 66U}[seed % 5];
    const EngineOptions options{.workers = seed % 3 == 1 ? 3U : 1U, .step_everything = seed % 7 == 6};
    const auto actual = testing::run(program, events.size(), add_event, epoch, options, 9);
    const auto expected = testing::run(program, events.size(), add_event, epoch, options, 9, {.fast_paths = false});
    ASSERT_EQ(actual.counts, expected.counts);
    ASSERT_EQ(actual.told, expected.told);
    ASSERT_EQ(actual.in_order, expected.in_order);
  }
}

data::Epoch random_string_epoch(RandomStringRules& random, std::int64_t events, bool is_regular) {
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  for (std::int64_t i = 0; i < events; ++i) {
    data::TypeBuilder& type = builder.type("T");
    put_event_field(type, "x", random.value(is_regular));
    put_event_field(type, "y", random.value(false));
    put_event_field(type, "n", data::Value::integer(i % 3));
    builder.end_event(type, {i * ns_per_s});
  }
  return builder.finish();
}

class PooledRecord final : public testing::Record, public runtime::SharedResources {
 public:
  PooledRecord(const plan::Plan& plan, os::ThreadPool& pool) : plan_(&plan), pool_(&pool) {}
  [[nodiscard]] std::shared_ptr<runtime::Prefilter> prefilter() const override {
    return runtime::Prefilter::make({&plan_, 1}, pool_->threads());
  }
  [[nodiscard]] ParallelFor parallel_for() const override { return std::bind_front(&os::ThreadPool::for_each, pool_); }

 private:
  const plan::Plan* plan_;
  os::ThreadPool* pool_;
};

TEST(ParallelRules, change_no_output_counter_or_warning) {
  os::ThreadPool pool(3);
  for (std::uint32_t seed = 0; seed < 16; ++seed) {
    std::mt19937 generator(seed);
    RandomStringRules random(generator);
    // Many rules are prefiltered in slices; few are precomputed.
    const std::string program =
        random.program(seed < 4 ? 60 : 6) +
        "stream E = T .where(n > 0) .emit(a: y.k, b: 6 / (n - 1), c: x, d: now())\n"
        "stream W = T .partition_by(lower(x)) .window(3) .aggregate(s: sum(6 / n)) .emit(s: s)\n";
    SCOPED_TRACE(fmt::format("seed {}\n{}", seed, program));
    const auto plan = string_rule_plan(program);
    ASSERT_NE(plan, nullptr);
    data::Epoch epoch = random_string_epoch(random, seed < 4 ? 800 : 100, seed % 2 == 0);
    const auto outcome = [&](testing::Record&& record) {
      Engine engine(plan, {}, record);
      engine.feed(epoch);
      engine.finish();
      return testing::outcome_of(engine, record);
    };
    const testing::Outcome expected = outcome(testing::Record());
    if (const auto precompute = make_precompute(plan)) precompute(epoch);
    const testing::Outcome actual = outcome(PooledRecord(*plan, pool));
    ASSERT_EQ(actual.counts, expected.counts);
    ASSERT_EQ(actual.told, expected.told);
    ASSERT_EQ(actual.in_order, expected.in_order);
  }
}

TEST(ParallelRules, precompute_only_what_depends_on_the_row_alone) {
  const auto plan_of = [](std::string_view condition) {
    return string_rule_plan(
        fmt::format("const LOW = 1\nvar high = 2\nstream R = T .where({}) .emit(n: n)\n", condition));
  };
  for (const char* condition : {"n == high", "random() < 0.5", "timestamp == x", "any([n], e => e == high)"})
    EXPECT_FALSE(make_precompute(plan_of(condition))) << condition;
  std::mt19937 generator(1);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  RandomStringRules random(generator);
  data::Epoch epoch = random_string_epoch(random, 9, true);
  const std::array plans = {plan_of("n == LOW"), plan_of("y.k == lower(x)"), plan_of("any([n], e => e == 1)")};
  for (const auto& each : plans) make_precompute(each)(epoch);
  for (const auto& each : plans) {
    const catalog::ExpressionPtr condition = each->stages.front().operators.front().spec->condition();
    EXPECT_NE(data::Precomputed::find(*condition, epoch.types.front()), nullptr);
    EXPECT_EQ(data::Precomputed::find(*condition, epoch.types.front().slice(1, 8)), nullptr);
  }
}

TEST(Prefilter, is_shared_by_programs_and_leaves_only_candidates) {
  std::vector<std::shared_ptr<const plan::Plan>> owned;
  std::vector<const plan::Plan*> plans;
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  for (std::size_t i = 0; i < plan::prefiltered_conditions_min; ++i) {
    EXPECT_EQ(prefilter_for(plans), nullptr);
    owned.push_back(string_rule_plan(
        fmt::format("const TOOL = \"tool{}.\"\nstream R = T .where(contains(lower(x), TOOL)) .emit(x: x)\n", i)));
    plans.push_back(owned.back().get());
    data::TypeBuilder& type = builder.type("T");
    put_event_field(type, "x", data::Value::text(fmt::format("run Tool{}.exe", i)));
    builder.end_event(type, {0});
  }
  const data::Epoch epoch = builder.finish();
  const auto prefilter = prefilter_for(plans);
  ASSERT_NE(prefilter, nullptr);
  for (std::size_t i = 0; i < plans.size(); ++i) {
    const catalog::ExpressionPtr condition = plans[i]->stages.front().operators.front().spec->condition();
    const data::Rows candidates = prefilter->candidates(*condition, epoch.types.front(), {.epoch = &epoch});
    ASSERT_EQ(candidates.size(), 1U);
    EXPECT_EQ(candidates.row(0), i);
  }
}

}  // namespace
}  // namespace varpulis::engine
