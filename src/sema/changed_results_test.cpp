#include "sema/changed_results.h"

#include <gtest/gtest.h>

#include "vpl/parser.h"

namespace varpulis::sema {
namespace {

/// The pieces of the program at which something has changed.
std::vector<std::string> changed(const std::string& text) {
  Diagnostics diagnostics;
  const vpl::Program program = vpl::parse(text, {}, diagnostics);
  std::vector<std::string> pieces;
  for (const ChangedResult& each : changed_results(program)) pieces.push_back(text.substr(each.at.begin, each.at.size()));
  return pieces;
}

using Pieces = std::vector<std::string>;

TEST(ChangedResults, names_the_places) {
  EXPECT_EQ(changed("stream S = T .window(5s, sliding: 1s) .aggregate(n: count()) .emit()"), Pieces{".window(5s, sliding: 1s)"});
  EXPECT_EQ(changed("stream S = all T as t -> U .within(5s) .emit()"), Pieces{"all T as t"});
  EXPECT_EQ(changed("pattern P = SEQ(T{3} as t, U) within 5s\nstream S = P .emit()"), Pieces{"T{3} as t"});
  EXPECT_EQ(changed("stream S = T .window(1m) .order_by(x desc) .limit(3) .emit()"), Pieces{".limit(3)"});
  EXPECT_EQ(changed("stream S = T .partition_by(a) .partition_by(b) .window(1m) .aggregate(n: count()) .emit()"), Pieces{".partition_by(b)"});
  EXPECT_EQ(changed("stream S = T as t -> U? as u .within(5s) .longest() .emit()"), Pieces{"U? as u"});
  EXPECT_EQ(changed("stream S = left_join(A, B) .on(A.k == B.k, unmatched: at_expiry) .window(5s) .emit()"), Pieces{".on(A.k == B.k, unmatched: at_expiry)"});
  EXPECT_EQ(changed("stream S = T .fork(p: .window(2) .aggregate(n: count()), e: .where(v > 0)) .all() .emit()"),
            Pieces{".fork(p: .window(2) .aggregate(n: count()), e: .where(v > 0))"});
}

TEST(ChangedResults, names_operators_that_inherit_a_key) {
  EXPECT_EQ(changed("stream S = A -> B .partition_by(k) .throttle(1h) .emit()"), Pieces{".throttle(1h)"});
  EXPECT_EQ(changed("pattern P = SEQ(A, B) partition by k\nstream S = P .window(2) .emit()"), Pieces{".window(2)"});
  EXPECT_EQ(changed("stream S = T .partition_by(k) .window(2) .select(v) .emit(p: prev(v))"),
            Pieces{".emit(p: prev(v))"});
  EXPECT_EQ(changed("stream S = T .partition_by(k) .window(2) .throttle(1h, per: v)"), Pieces{".throttle(1h, per: v)"});
  EXPECT_EQ(changed("stream S = A -> B .partition_by(k) .throttle(1h, per: k) .limit(1)"), Pieces{});
  EXPECT_EQ(changed("stream S = T .partition_by(k) .window(2) .aggregate(n: count()) .select(k, n) .throttle(1h)"),
            Pieces{});
}

TEST(ChangedResults, names_operators_that_move_to_the_first_step) {
  EXPECT_EQ(changed("stream S = A .throttle(1m) -> B .emit()"), Pieces{".throttle(1m)"});
  EXPECT_EQ(changed("stream S = A .throttle(1m, per: b.k) -> B as b .emit()"), Pieces{});
}

TEST(ChangedResults, is_silent_where_nothing_changes) {
  for (const char* program : {
           "stream S = T .window(5s) .aggregate(n: count()) .emit()",
           "stream S = T .window(10, sliding: 5) .aggregate(n: count()) .emit()",
           "stream S = T .watermark(out_of_order: 1s) .window(5s, sliding: 1s) .aggregate(n: count()) .emit()",
           "stream S = T as t -> all U as u .within(5s) .emit()",
           "stream S = all T as t .within(5s) .longest() .emit()",
           "stream S = T .order_by(x desc) .limit(3) .emit()",
           "stream S = T .partition_by(a) .window(1m) .aggregate(n: count()) .partition_by(b) .emit()",
       }) {
    EXPECT_EQ(changed(program), Pieces{}) << program;
  }
}

}  // namespace
}  // namespace varpulis::sema
