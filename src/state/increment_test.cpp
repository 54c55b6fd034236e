#include "state/increment.h"

#include <random>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "state/increment_encoder.h"
#include "state/saved_state.h"

namespace varpulis::state {
namespace {

std::string sealed_state(std::string_view bytes) {
  std::string file;
  SavedStateWriter to([&file](std::string_view more) { file += more; });
  to.add({}, bytes);
  to.finish();
  return file;
}

std::string sealed_increment(std::string_view base, std::string_view edits, std::uint64_t state_bytes) {
  const std::string file = std::string(increment_magic).append(edits);
  const IncrementTrailer trailer{.state_bytes = state_bytes,
                                 .base_checksum = verify_checksum(StoredBytes::of(base)).value()};
  return file + increment_ending(StoredBytes::of(file), "note", trailer).value();
}

std::string increment_between(std::string_view base, std::string_view next, std::size_t block_bytes = 1 << 20) {
  IncrementEncoder encoder = IncrementEncoder::open(StoredBytes::of(base)).value();
  std::string edits;
  for (std::size_t at = 0; at < next.size(); at += block_bytes)
    edits += encoder.encode(next.substr(at, block_bytes)).value();
  return sealed_increment(base, edits, next.size());
}

Result<std::string> merged_state(std::string_view increment, std::string_view base) {
  VARPULIS_TRY(const BlockSource source, merge_increment(StoredBytes::of(increment), StoredBytes::of(base)));
  std::string whole;
  const auto append = [&whole](std::string_view block) {
    whole += block;
    return Result<void>();
  };
  VARPULIS_CHECK(for_each_block(source, append));
  return whole;
}

TEST(Increment, reproduces_any_edited_state) {
  for (unsigned seed = 0; seed < 120; ++seed) {
    std::mt19937_64 random(seed);
    std::string next(random() % (seed % 40 == 0 ? 900'000 : 30'000), '\0');
    for (char& byte : next) byte = static_cast<char>(random() % (1U << seed % 9));
    const std::string base = sealed_state(next);
    for (auto edits = random() % 60; edits > 0 && !next.empty(); --edits) {
      const std::size_t at = random() % next.size(), size = random() % 700, from = random() % base.size();
      if (edits % 3 == 0) next.erase(at, size);
      else if (edits % 3 == 1) next.insert(at, base, from, size);
      else next[at] = static_cast<char>(random());
    }
    next.resize(std::min<std::size_t>(next.size(), increment_growth_max * base.size()));
    EXPECT_TRUE(merged_state(increment_between(base, next, 1 + random() % 40'000), base).value() == next) << seed;
  }
}

TEST(Increment, is_small_when_one_percent_of_similar_records_change) {
  using Table = std::vector<std::pair<int, int>>;
  for (const bool has_columns : {false, true}) {
    const auto serialize = [has_columns](const Table& table) {
      std::string first, second, third;
      for (const auto& [key, count] : table) {
        first += fmt::format("key-{}", key);
        (has_columns ? second : first) += fmt::format("{:8}", count);
        (has_columns ? third : first) += fmt::format("{:24}", key / 10 + count);
      }
      return sealed_state(fmt::format("{}{}{}", first, second, third));
    };
    std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
    Table before, after, moved;
    for (int key = 0; key < 30'000; ++key) {
      before.emplace_back(key, 1);
      const auto fate = random() % 300;
      if (fate == 0) moved.emplace_back(key, 2);
      else if (fate != 1) after.emplace_back(key, fate == 2 ? 2 : 1);
    }
    after.insert(after.end(), moved.begin(), moved.end());
    const std::string base = serialize(before), next = serialize(after), increment = increment_between(base, next);
    EXPECT_LT(increment.size(), base.size() / 33) << has_columns;
    EXPECT_TRUE(merged_state(increment, base).value() == next);
  }
}

TEST(Increment, detects_corruption_truncation_and_a_wrong_base) {
  const std::string base = sealed_state("the first state"),
                    increment = increment_between(base, sealed_state("the next state"));
  const auto flipped = [](std::string bytes, std::size_t at) {
    bytes[at] = static_cast<char>(bytes[at] ^ 1);
    return bytes;
  };
  for (std::size_t at = 0; at < increment.size(); ++at) {
    EXPECT_FALSE(merged_state(flipped(increment, at), base).ok()) << at;
    EXPECT_FALSE(merged_state(increment.substr(0, at), base).ok()) << at;
  }
  for (std::size_t at = 0; at < base.size(); ++at) EXPECT_FALSE(merged_state(increment, flipped(base, at)).ok()) << at;
  EXPECT_EQ(merged_state(increment, sealed_state("the other state")).error().code(), ErrorCode::invalid_data);
}

TEST(Increment, checks_the_bounds_of_edits) {
  const std::string base = sealed_state("");
  const auto merge = [&base](std::string_view edits, std::uint64_t size) {
    return merged_state(sealed_increment(base, edits, size), base);
  };
  EXPECT_EQ(merge("\2<<\3\3", 5).value(), "<<var");
  EXPECT_FALSE(merge("\2<<\3\3", 4).ok());
  EXPECT_FALSE(merge("\2<<\3\3", 6).ok());
  EXPECT_FALSE(merge("\2<<\3\3", UINT64_MAX).ok());
  EXPECT_FALSE(merge("\2<<\3\5", 5).ok());
  EXPECT_FALSE(merge("\2<<\3\xfe\x7f", 5).ok());
  EXPECT_FALSE(merge("\5<<", 5).ok());
}

}  // namespace
}  // namespace varpulis::state
