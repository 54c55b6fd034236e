#include "formats/json/json_pieces.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>

#include "data/epoch_builder.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t numbered_rows = 20'000;

/// Row i has the number i, a text, and in one of ten a float that is no number.
data::Rows rows_with_text(const std::string& text) {
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  data::TypeBuilder& type = builder.type("T");
  for (std::size_t i = 0; i < numbered_rows; ++i) {
    type.field("n")->integer(i, static_cast<std::int64_t>(i));
    type.field("t")->text(i, text);
    type.field("x")->real(i, i % 10 == 0 ? std::nan("") : 0.5);
    builder.end_event(type, {0});
  }
  return builder.finish().types[0];
}

void expect_pieces(const std::string& text, const std::shared_ptr<os::ThreadPool>& pool) {
  const data::Rows rows = rows_with_text(text);
  std::string found;
  JsonPieces pieces([&found](std::string_view part) {
    EXPECT_TRUE(part.empty() || part.ends_with('\n'));
    found += part;
  });
  pieces.use_pool(pool);
  std::uint64_t nulls = 0;
  for (const std::size_t count : {0U, 1U, 128U, 129U, 511U, 512U, 513U, 3000U, 16'385U, 19'993U}) {
    std::string expected;
    for (std::size_t i = 7; i < 7 + count; ++i) {
      expected +=
          fmt::format(R"({{"event_type": "T", "timestamp": "1970-01-01T00:00:00Z", "n": {}, "t": "{}", "x": {}}})", i,
                      text, i % 10 == 0 ? "null" : "0.5") +
          "\n";
      nulls += i % 10 == 0 ? 1 : 0;
    }
    found.clear();
    // The few rows in the middle must not overtake those before them.
    const std::size_t half = count / 2, few = std::min<std::size_t>(half, 3);
    pieces.write(rows, 7, half);
    pieces.write(rows, 7 + half, few);
    pieces.write(rows, 7 + half + few, count - half - few);
    if (pool) pieces.flush();
    EXPECT_TRUE(found == expected) << count << " rows";
    EXPECT_EQ(pieces.non_finite(), nulls);
  }
}

TEST(JsonPieces, gives_out_all_rows_in_their_order) { expect_pieces("a", nullptr); }

TEST(JsonPieces, gives_out_the_same_with_a_pool) {
  for (const std::size_t threads : {2U, 16U}) {
    const auto pool = std::make_shared<os::ThreadPool>(threads);
    pool->submit([] {}).wait();
    for (const std::size_t bytes : {1U, 300U}) expect_pieces(std::string(bytes, 'a'), pool);
  }
}

}  // namespace
}  // namespace varpulis::codec
