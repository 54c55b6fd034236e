#include <gtest/gtest.h>

#include <random>

#include "formats/parquet/reader.h"
#include "formats/parquet/writer.h"
#include "formats/shared/table/arrow_export.h"
#include "formats/shared/table/table_decoder.h"
#include "formats/testing/read_all.h"
#include "os/thread_pool.h"

namespace varpulis::codec {
namespace {

/// Group 5 has several pages and needs several tasks.
constexpr std::size_t pooled_groups[] = {700, 1, 30, 600, 9, 18000, 513, 40, 300, 2};

/// `odd` is 1 in every second row group. Corruption hits the last page of group 5.
std::string pooled_parquet(bool is_corrupt) {
  std::mt19937_64 random(7);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  std::int64_t time = 0;
  const auto row = [&](std::size_t group) {
    data::Map record;
    record.set("timestamp", data::Value::timestamp({++time}));
    record.set("odd", data::Value::integer(static_cast<std::int64_t>(group % 2)));
    record.set("note", random() % 50 == 0 ? data::Value::null() : data::Value::text(fmt::format("{:x<200}", random())));
    return record;
  };
  TableSchema types;
  for (int i = 0; i < 10; ++i) types.add(row(0));
  ArrowExport rows(std::move(types).finish());
  ArrowSchema schema{};
  rows.export_schema(schema);
  const auto writer = formats::make_parquet_writer();
  std::string bytes;
  bool is_written = writer->begin(schema, bytes).ok();
  for (std::size_t group = 0; group < std::size(pooled_groups); ++group) {
    for (std::size_t i = 0; i < pooled_groups[group]; ++i) is_written = is_written && rows.add(row(group)).ok();
    ArrowArray array{};
    rows.export_batch(array);
    is_written = writer->write(*adopt_array(array), bytes).ok() && is_written;
    if (is_corrupt && group == 5) bytes[bytes.rfind("\x28\xb5\x2f\xfd")] = 0;  // the magic number of zstd
  }
  EXPECT_TRUE(is_written && writer->finish(bytes).ok());
  schema.release(&schema);
  return bytes;
}

struct PooledCase {
  std::size_t epoch = 8192, skipped = 0;
  bool prunes = false, spills = false;
};

struct PooledResult {
  std::vector<std::string> events, log;
  std::string error;
  bool operator==(const PooledResult&) const = default;
};

/// 0 threads: without a pool.
PooledResult read_pooled(const std::string& bytes, const PooledCase& how, std::size_t threads) {
  os::ThreadPool pool(threads);
  DecodeOptions options;
  options.event_type = "T";
  Faults faults({.source = "T"});
  RowFilters filters;
  filters.alternatives_by_type["T"].emplace_back().push_back(
      {.field = "odd", .constant = data::Value::integer(0), .accepts_equal = true});
  TableBudget budget{.temporary_directory = ::testing::TempDir(), .open_bytes = TableBudget::open_bytes_max + 1};
  TableDecoder decoder(*TableInput::of(*formats::parquet::open_table(random_access_to_memory(bytes)), {}), options,
                       faults, how.prunes ? &filters : nullptr);
  if (threads > 0) decoder.use_pool(pool);
  for (std::vector<Record> records; records.size() < how.skipped && !faults.stop();)
    static_cast<void>(decoder.scan({}, records, how.skipped, true));
  if (how.spills) decoder.share_budget(budget);
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  PooledResult result;
  while (!faults.stop() && decoder.merge_time()) {
    static_cast<void>(decoder.decode({}, builder, how.epoch));
    testing::append_events(builder.finish(), result.events);
    result.log.push_back(fmt::format("{} {} {} {} {}", decoder.rows_read(), faults.counts.events,
                                     faults.counts.times_forward, faults.findings().size(), budget.open_bytes));
  }
  if (faults.stop()) result.error = faults.stop()->message();
  else EXPECT_EQ(budget.prefetched_bytes, 0U);
  EXPECT_EQ(pool.has_started(), threads > 1);
  return result;
}

PooledResult read_with_every_pool(const std::string& bytes, const PooledCase& how) {
  PooledResult expected = read_pooled(bytes, how, 0);
  for (const std::size_t threads : {1U, 2U, 3U, 16U})
    EXPECT_TRUE(read_pooled(bytes, how, threads) == expected) << threads;
  return expected;
}

TEST(BatchQueue, gives_the_same_epochs_for_every_thread_count) {
  const std::string bytes = pooled_parquet(false);
  EXPECT_EQ(read_with_every_pool(bytes, {}).events.size(), 20195U);
  EXPECT_EQ(read_with_every_pool(bytes, {.epoch = 777, .skipped = 15000}).events.size(), 5195U);
  EXPECT_EQ(read_with_every_pool(bytes, {.spills = true}).events.size(), 20195U);
}

TEST(BatchQueue, reports_a_corrupt_page_at_its_row_unless_it_is_pruned) {
  const std::string bytes = pooled_parquet(true);
  const PooledResult failed = read_with_every_pool(bytes, {});
  EXPECT_NE(failed.error.find("column `note`"), std::string::npos) << failed.error;
  EXPECT_GT(failed.events.size(), 1340U);
  const PooledResult pruned = read_with_every_pool(bytes, {.prunes = true});
  EXPECT_EQ(pruned.error, "");
  EXPECT_EQ(pruned.events.size(), 1552U);
}

}  // namespace
}  // namespace varpulis::codec
