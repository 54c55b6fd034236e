#include "live/source_partitions.h"

#include "engine/testing/program_run.h"
#include "live/route_plan.h"
#include "live/task_plans.h"

namespace varpulis::live {
namespace {

std::shared_ptr<const plan::Plan> reading_from(const std::string& type, const std::string& rules) {
  const auto compiled = engine::compile("main.vpl", rules, engine::testing::every_extension(), {}).plan;
  EXPECT_NE(compiled, nullptr) << rules;
  auto own = std::make_shared<plan::Plan>(compiled ? *compiled : plan::Plan());
  own->sources.push_back({.event = "A", .connector = "In", .type = type});
  return own;
}

constexpr const char* keyed_absence =
    "stream S = A as a -> NOT B where k == a.k .partition_by(k) .within(1m) .emit(k: a.k)";
constexpr const char* patient_absence =
    "stream S = A as a -> NOT B where k == a.k .partition_by(k) .within(1m) .watermark(out_of_order: 5s) .emit(k: a.k)";

TEST(IndependentTasks, run_keyed_rules) {
  for (const char* const rules :
       {keyed_absence, patient_absence, "stream S = A as a -> B where k == a.k .within(1m) .emit(k: a.k)",
        "stream S = join(A, B) .on(A.k == B.k) .window(1m) .emit(k: A.k)",
        "stream S = A .where(v > 0) .distinct(k, within: 1m) .emit(k: k)"})
    EXPECT_TRUE(independent_input(*reading_from("kafka", rules), 8).ok()) << rules;
}

TEST(IndependentTasks, leave_rules_that_combine_keys_to_a_downstream_pipeline) {
  for (const char* const rules :
       {"stream S = A .window(1m) .aggregate(n: count()) .emit(n: n)",
        "stream S = A .partition_by(k) .window(1m, align: true) .aggregate(n: count()) .top(3, by: n desc) .emit()",
        "stream S = A as a -> NOT B .partition_by(k) .within(1m) .emit(k: a.k)",
        "event B:\n    k: int?\nstream S = A as a -> NOT B .partition_by(k) .within(1m) .emit(k: a.k)"}) {
    const auto input = independent_input(*reading_from("kafka", rules), 8);
    ASSERT_FALSE(input.ok()) << rules;
    EXPECT_NE(input.error().message().find("downstream pipeline"), std::string::npos);
  }
}

TEST(IndependentTasks, have_several_readers_only_for_partitions_under_a_watermark) {
  EXPECT_EQ(independent_input(*reading_from("kafka", patient_absence), 8)->readers, 4U);
  EXPECT_EQ(independent_input(*reading_from("mqtt", patient_absence), 8)->readers, 1U);
  const auto ordered = reading_from("kafka", keyed_absence);
  EXPECT_EQ(independent_input(*ordered, 8)->readers, 1U);
  EXPECT_FALSE(check_readers(*ordered, 4).ok());
  EXPECT_FALSE(check_readers(*ordered, 0).ok());
}

TEST(IndependentTasks, get_a_route_from_each_reader_and_one_of_these_has_the_connector) {
  const auto program = reading_from("mqtt", patient_absence);
  const auto task = *hashed_part_plan(program, {.pipeline = "p", .tasks = 3, .readers = 2, .index = 1});
  EXPECT_EQ(reader_role(task), nullptr);
  std::size_t sources = 0;
  for (std::uint32_t i = 0; i < 2; ++i) {
    const auto reader = *hashed_part_plan(program, {.pipeline = "p", .tasks = 3, .readers = 2, .index = 3 + i});
    EXPECT_NE(reader_role(reader), nullptr);
    EXPECT_EQ(route_in(reader->sinks.at(1).parameters).id, route_in(task->sources.at(i).parameters).id);
    sources += reader->sources.size();
  }
  EXPECT_EQ(sources, 1U);
}

}  // namespace
}  // namespace varpulis::live
