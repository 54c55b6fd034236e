#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "formats/testing/found_in.h"
#include "input/ordering.h"

namespace varpulis::codec {
namespace {

using ::testing::ElementsAre;
using testing::file_options;
using ::testing::HasSubstr;
using ::testing::Not;

/// A table whose column `n` numbers the rows, which are of these days.
ReaderOptions of_days(const std::vector<int>& days) {
  std::string text = "timestamp,n\n";
  for (std::size_t i = 0; i < days.size(); ++i)
    text += fmt::format("{},{}\n", format_time(EventTime{days[i] * ns_per_day}), i);
  return file_options("T.csv", text);
}

std::vector<int> numbers_of(const std::vector<std::string>& events) {
  std::vector<int> numbers;
  numbers.reserve(events.size());
  for (const std::string& event : events) numbers.push_back(std::stoi(event.substr(event.rfind('(') + 1)));
  return numbers;
}

std::vector<int> sorted_numbers(const ReaderOptions& options, const OrderingOptions& ordering = {}) {
  return numbers_of(testing::read_events(*open_ordered_reader(options, ordering).value(), 100));
}

TEST(BackwardsInput, is_turned_round_with_its_equal_times) {
  EXPECT_THAT(sorted_numbers(of_days({2, 1, 1})), ElementsAre(2, 1, 0));
  // Two accounts, each newest first.
  EXPECT_THAT(sorted_numbers(of_days({3, 2, 1, 1, 3, 2, 1})), ElementsAre(6, 3, 2, 5, 1, 4, 0));
  EXPECT_THAT(testing::found_in(*open_ordered_reader(of_days({2, 1, 1})).value()).said, HasSubstr("--tie-order keep"));
}

TEST(BackwardsInput, is_not_one_that_is_merely_out_of_order_or_a_script) {
  EXPECT_THAT(sorted_numbers(of_days({1, 3, 2, 2, 4})), ElementsAre(0, 2, 3, 1, 4));
  EXPECT_THAT(sorted_numbers(file_options("t.evt", "@2s T {n: 0}\n@1s T {n: 1}\n@1s T {n: 2}\n")),
              ElementsAre(1, 2, 0));
  EXPECT_THAT(
      sorted_numbers(file_options(
          "t.jsonl",
          "{\"type\": \"T\", \"timestamp\": 5, \"n\": 0}\n{\"type\": \"T\", \"n\": 1}\n{\"type\": \"T\", \"n\": 2}\n")),
      ElementsAre(1, 2, 0));
}

TEST(BackwardsInput, is_what_the_option_says) {
  ReaderOptions kept = of_days({2, 1, 1}), reversed = of_days({1, 1, 1});
  kept.equal_times = EqualTimes::keep;
  reversed.equal_times = EqualTimes::reverse;
  EXPECT_THAT(sorted_numbers(kept), ElementsAre(1, 2, 0));
  EXPECT_THAT(sorted_numbers(reversed), ElementsAre(2, 1, 0));
}

TEST(BackwardsInput, that_does_not_fit_in_memory_is_turned_round_too) {
  std::vector<int> days, expected;
  for (int i = 0; i < 900; ++i) {
    days.push_back(100 - i / 40);
    expected.push_back(899 - i);
  }
  EXPECT_EQ(sorted_numbers(of_days(days),
                           {.memory_bytes_max = 2000, .temporary_directory = ::testing::TempDir(), .note = nullptr}),
            expected);
}

TEST(BackwardsInput, goes_on_in_the_order_in_which_an_earlier_run_began) {
  for (const EqualTimes first_order : {EqualTimes::automatic, EqualTimes::keep}) {
    ReaderOptions options = of_days({2, 1, 1, 1});
    options.equal_times = first_order;
    const auto first = open_ordered_reader(options).value();
    const data::Projection everything = data::Projection::all();
    data::EpochBuilder builder(everything);
    ASSERT_TRUE(first->read(builder, 1).value());
    const auto second = open_ordered_reader(of_days({2, 1, 1, 1})).value();
    Resumption resumption;
    ASSERT_TRUE(second->resume(first->places(), resumption).value());
    const std::vector<int> rest = first_order == EqualTimes::keep ? std::vector{2, 3, 0} : std::vector{2, 1, 0};
    EXPECT_EQ(numbers_of(testing::read_events(*second, 100)), rest);
  }
}

TEST(BackwardsInput, that_is_taken_as_it_comes_has_a_warning) {
  const auto said = [](const std::vector<int>& days) {
    ReaderOptions options = of_days(days);
    options.decode.time_use = "`.watermark` of S";
    return testing::found_in(options).said;
  };
  EXPECT_THAT(said({2, 1, 1}), HasSubstr("equal timestamps stay reversed"));
  EXPECT_THAT(said({1, 3, 2, 2, 4}), Not(HasSubstr("reverse")));
}

}  // namespace
}  // namespace varpulis::codec
