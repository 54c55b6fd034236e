#include <gtest/gtest.h>

#include "data/member_paths.h"
#include "engine/compile.h"
#include "engine/testing/every_extension.h"
#include "plan/plan.h"

namespace varpulis::engine {
namespace {

/// The paths into the field `u` of the type `E`; empty if it is read whole.
std::string projected_paths(const std::string& program) {
  const Compilation compilation = compile("main.vpl", program, testing::every_extension(), {});
  if (!compilation.plan) return "does not compile";
  std::string paths;
  for (const std::string& name : compilation.plan->projection.find("E")->fields) {
    if (data::is_member_path(name) && data::field_of_member_path(name) == "u") paths += name;
  }
  std::ranges::replace(paths, data::member_path_mark, '/');
  return paths;
}

TEST(NestedProjection, follows_members_through_filters_streams_and_aggregates) {
  EXPECT_EQ(projected_paths("stream S = E .where(u.a > 1) .emit(x: u.b?.c)"), "/u/a//u/b/c/");
  EXPECT_EQ(projected_paths("stream F = E .where(u.a > 1)\nstream S = F .emit(x: u.b)"), "/u/a//u/b/");
  EXPECT_EQ(projected_paths("stream S = E .emit(x: u.list[0].c)"), "/u/list/");
  EXPECT_EQ(
      projected_paths("stream S = E .partition_by(u.a) .window(1m, align: true) .aggregate(s: sum(u.b)) .emit(s: s)"),
      "/u/a//u/b/");
}

TEST(NestedProjection, keeps_an_object_that_is_used_whole_or_stored) {
  for (const std::string other :
       {"E .emit()", "E .emit(x: u)", "E .emit(x: len(u))", "E .emit(x: u[k])", "E as e .emit(x: e.u)",
        "E .select(v: u) .emit(x: v.b)", "E as p -> F as q .emit(x: p.u.a)", "E .window(3) .emit(x: k)",
        "E .watermark(out_of_order: 1s) .emit(x: k)"}) {
    EXPECT_EQ(projected_paths("stream S = E .emit(x: u.a)\nstream T = " + other), "") << other;
  }
}

}  // namespace
}  // namespace varpulis::engine
