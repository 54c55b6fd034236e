// Equalities that have an index, compared with equivalent conditions that have none.
#include "engine/testing/mixed_events.h"
#include "plan/plan.h"

namespace varpulis::engine {
namespace {

using testing::expect_same_outputs;
using testing::MixedEvents;

constexpr std::array conditions{
    "lower(k) == lower(a.k)", "lower(a.k) == lower(k) and v > a.v",
    "o.k == a.o.k",           "k == a.j or j == a.k",
    "k == a.k or v > 18",     "k == a.k or a.v == 3",
    "k in [a.k, a.j]",        "(k == a.k or j == a.j) and (g == a.g or v == a.v)",
    "v + 1 == a.v * 2",       "[k, g] == [a.k, a.g]",
};

std::string without_index(std::string_view condition) { return fmt::format("[{}] == [true]", condition); }

std::string with_condition(std::string program, std::string_view condition) {
  return program.replace(program.find('#'), 1, condition);
}

bool scans(const std::string& program) {
  const Compilation compilation = compile("main.vpl", program, testing::every_extension(), {});
  return compilation.plan && plan::explain(*compilation.plan).find("no index:") != std::string::npos;
}

void expect_index_changes_nothing(const std::string& program, const MixedEvents& events = {}) {
  for (const char* condition : conditions) {
    for (const std::uint32_t odd_every : {6U, 1000U}) {
      expect_same_outputs(with_condition(program, condition), with_condition(program, without_index(condition)),
                          {.count = events.count, .odd_every = odd_every, .delay_max = events.delay_max});
    }
  }
}

TEST(EqualityIndex, explain_names_the_steps_that_scan) {
  const std::string program = "stream S = A as a -> B where # as b .within(3m) .emit(n: b.n)";
  for (const char* condition : conditions) {
    EXPECT_FALSE(scans(with_condition(program, condition))) << condition;
    EXPECT_TRUE(scans(with_condition(program, without_index(condition)))) << condition;
  }
  EXPECT_TRUE(scans(with_condition(program, "k == a.k or v + a.v > 9")));
  EXPECT_FALSE(scans("stream S = A as a -> B where v + a.v > 9 as b .partition_by(k) .within(3m) .emit(n: b.n)"));
}

TEST(EqualityIndex, finds_the_partial_matches_of_steps) {
  for (const char* setting : {"", ".skip(to_next)", ".skip(past_last)", ".partition_by(g)"})
    expect_index_changes_nothing(
        fmt::format("stream S = A as a -> B where # as b .within(3m) {} .emit(a: a.n, b: b.n)", setting));
}

TEST(EqualityIndex, finds_the_partial_matches_of_repeated_steps) {
  expect_index_changes_nothing(
      "stream S = A as a -> all B where # as b -> C where v > 15 as c .within(3m) .emit(a: a.n, b: collect(b.n))");
  expect_index_changes_nothing("stream S = A as a -> all C as c -> B where # as b .within(3m) .emit(a: a.n, b: b.n)");
}

TEST(EqualityIndex, finds_the_partial_matches_of_negations) {
  expect_index_changes_nothing("stream S = A as a -> NOT B where # .within(40s) .emit(a: a.n)");
  expect_index_changes_nothing(
      "stream S = A as a -> NOT B where # -> C where v > 15 as c .within(3m) .emit(a: a.n, c: c.n)");
  expect_index_changes_nothing("stream S = A as a -> C where v > 15 as c .not(B where #) .within(3m) .emit(a: a.n)");
}

TEST(EqualityIndex, finds_the_partial_matches_of_late_events) {
  for (const char* setting : {"", ".watermark(out_of_order: 5s)"})
    expect_index_changes_nothing(
        fmt::format("stream S = A as a -> B where # as b {} .within(3m) .emit(a: a.n, b: b.n)", setting),
        {.delay_max = 5});
}

TEST(EqualityIndex, finds_the_combinations_of_a_selection) {
  expect_index_changes_nothing("stream S = A as a -> B where # as b .selection(any) .within(1m) .emit(a: a.n, b: b.n)",
                               {.count = 200});
}

TEST(EqualityIndex, uses_a_filter_after_a_selection) {
  for (const char* program :
       {"stream S = A as a -> B as b .selection(any) .within(1m) .where(#) .emit(a: a.n, b: b.n)",
        "stream S = A as a -> C as c -> B as b .selection(any) .within(30s) .where(#) .emit(a: a.n, b: b.n, c: c.n)"}) {
    for (const char* condition :
         {"a.k == b.k", "lower(b.k) == lower(a.j) and a.v < b.v", "a.o.k == b.k", "a.v == b.v + 1"}) {
      for (const std::uint32_t odd_every : {6U, 1000U})
        expect_same_outputs(with_condition(program, condition), with_condition(program, without_index(condition)),
                            {.count = 200, .odd_every = odd_every});
    }
  }
}

TEST(EqualityIndex, joins_by_computed_keys) {
  for (const char* setting : {".window(1m)", ".window(1m, pairs: all)", ".window(1m) .watermark(out_of_order: 5s)"}) {
    for (const std::uint32_t odd_every : {6U, 1000U}) {
      expect_same_outputs(
          fmt::format("stream S = join(A, B) .on(lower(A.k) == lower(B.o.k) and A.g == B.g) {} .emit(a: A.n, b: B.n)",
                      setting),
          fmt::format("stream X = A .select(n, g, key: lower(k))\nstream Y = B .select(n, g, key: lower(o.k))\n"
                      "stream S = join(X, Y) .on(X.key == Y.key and X.g == Y.g) {} .emit(a: X.n, b: Y.n)",
                      setting),
          {.odd_every = odd_every});
    }
  }
}

TEST(EqualityIndex, finds_the_rows_of_match_recognize) {
  const std::string query =
      "CREATE VIEW S AS SELECT f, l FROM A MATCH_RECOGNIZE (PARTITION BY g ORDER BY timestamp MEASURES F.n AS f, L.n "
      "AS l "
      "AFTER MATCH SKIP TO NEXT ROW PATTERN (F X*? L) WITHIN INTERVAL '3' MINUTE DEFINE L AS #)";
  for (const char* condition : {"k = F.k", "F.j = k AND n > F.n + 3", "v = F.v"}) {
    for (const std::uint32_t odd_every : {6U, 1000U})
      expect_same_outputs(with_condition(query, condition),
                          with_condition(query, fmt::format("CASE WHEN {} THEN TRUE ELSE FALSE END", condition)),
                          {.odd_every = odd_every});
  }
}

}  // namespace
}  // namespace varpulis::engine
