// Operators share the memory budget by use.
#include "engine/testing/program_run.h"

namespace varpulis::engine {
namespace {

constexpr std::uint64_t int_key_bytes = 48;

void add_budget_event(data::EpochBuilder& builder, std::string_view type, std::size_t key) {
  data::TypeBuilder& to = builder.type(type);
  to.field("k")->integer(to.row(), static_cast<std::int64_t>(key));
  builder.end_event(to, EventTime{1});
}

std::string distinct_streams(std::string_view types) {
  std::string program;
  for (const char type : types)
    program += fmt::format("stream New{0} = {0} .distinct(k) .where(k == 0) .emit(k: k)\n", type);
  return program;
}

TEST(SharedBudget, gives_the_only_active_operator_the_whole_budget_and_no_more) {
  for (const std::uint32_t tasks : {1U, 2U}) {
    for (const std::size_t keys : {115'000U, 125'000U}) {
      const auto add = [&](data::EpochBuilder& builder, std::size_t i) { add_budget_event(builder, "A", i % keys); };
      const EngineOptions options{.memory_budget = 120'000 * int_key_bytes, .partitions = tasks};
      const testing::Outcome outcome = testing::run(distinct_streams("ABCD"), keys + 1, add, 8192, options, 13);
      EXPECT_EQ(std::ranges::count(outcome.in_order, '\n'), keys < 120'000 ? 1 : 2) << tasks;
    }
  }
}

TEST(SharedBudget, evicts_the_same_for_all_epochs_threads_and_restarts) {
  // B starts late, so the limit of A falls in every period.
  const auto add = [](data::EpochBuilder& builder, std::size_t i) {
    add_budget_event(builder, i > 100'000 && i % 3 == 0 ? "B" : "A", i);
  };
  const auto outcome = [&](std::uint32_t epoch_size, std::size_t workers, std::size_t restart_every) {
    constexpr std::uint64_t budget = 140'000 * int_key_bytes;
    const EngineOptions options{.state_max = budget, .memory_budget = budget, .workers = workers};
    return testing::run(distinct_streams("ABCD"), 240'000, add, epoch_size, options, restart_every);
  };
  const testing::Outcome expected = outcome(999, 1, SIZE_MAX);
  EXPECT_NE(expected.told.at("NewA").find("evicts"), std::string::npos);
  EXPECT_EQ(outcome(65'536, 1, 3).counts, expected.counts);
  EXPECT_EQ(outcome(30'000, 2, SIZE_MAX).counts, expected.counts);
}

}  // namespace
}  // namespace varpulis::engine
