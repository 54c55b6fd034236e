#include "cluster/backup/route_cut.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "transfer/archive_writer.h"

namespace varpulis::cluster {
namespace {

/// a -> b -> c, and a -> c. The pipeline x only gets events from outside.
tenancy::Group chained_group() {
  tenancy::Group group;
  group.id = "g";
  group.tenant = "t";
  group.layout = R"({"pipelines": [{"name": "A", "pipeline_id": "a"}, {"name": "B", "pipeline_id": "b"},
                                   {"name": "C", "pipeline_id": "c"}, {"name": "X", "pipeline_id": "x"}],
                     "routes": [{"from_pipeline": "A", "to_pipeline": "C", "transport": "direct"},
                                {"from_pipeline": "A", "to_pipeline": "B", "transport": "direct"},
                                {"from_pipeline": "B", "to_pipeline": "C", "transport": "direct"},
                                {"from_pipeline": "_external", "to_pipeline": "X"}]})";
  return group;
}

tenancy::Program chained_member(char letter) {
  tenancy::Program record;
  record.id = record.name = std::string(1, letter);
  record.tenant = "t";
  return record;
}

/// Each letter is a pipeline.
RestoredRoutes chain_restored(std::string_view archive_order, std::string_view selected) {
  transfer::ArchiveContents archive;
  archive.cluster.groups.push_back(chained_group());
  for (const char letter : archive_order)
    archive.programs.push_back({.record = chained_member(letter), .versions = {}, .bytes = 1});
  return restored_routes(archive, [selected](const transfer::ArchiveContents::Program& each) {
    return selected.find(each.record.id) != std::string_view::npos;
  });
}

TEST(RouteCut, a_sender_continues_its_series_only_if_all_receivers_return_to_an_earlier_point) {
  using ::testing::ElementsAre;
  EXPECT_THAT(chain_restored("cba", "abc").continued, ElementsAre("a", "b"));
  EXPECT_TRUE(chain_restored("cba", "abc").notes.empty());
  EXPECT_THAT(chain_restored("cab", "abc").continued, ElementsAre("b"));
  for (const char* const alone : {"a", "b", "c"}) {
    EXPECT_TRUE(chain_restored("cba", alone).continued.empty()) << alone;
    EXPECT_FALSE(chain_restored("cba", alone).notes.empty()) << alone;
  }
}

TEST(RouteCut, a_backup_captures_all_checkpoints_and_then_the_journals_receivers_first) {
  tenancy::Contents records;
  tenancy::Tenant owner;
  owner.id = owner.name = "t";
  records.take(std::make_shared<const tenancy::Tenant>(owner));
  records.take(std::make_shared<const tenancy::Group>(chained_group()));
  for (const char letter : {'a', 'b', 'c', 'x'})
    records.take(std::make_shared<const tenancy::Program>(chained_member(letter)));
  std::string calls;
  bool is_trimmed = true;
  transfer::ArchiveSource source;
  source.routed_pipelines = &routed_pipelines;
  source.open_files = [](const std::string& /*tenant*/) { return std::string(); };
  source.open_pipeline = [&](transfer::ArchiveSource::Pipeline& pipeline) {
    calls += "+" + pipeline.record->id;
    pipeline.catch_up = [&calls, &is_trimmed, id = pipeline.record->id]() -> Result<void> {
      calls += "-" + id;
      if (id == "b" && std::exchange(is_trimmed, false)) return Error(ErrorCode::unavailable, "trimmed");
      return {};
    };
    return true;
  };
  transfer::ArchiveWriter writer(source, records, "t");
  while (!writer.has_ended()) ASSERT_TRUE(writer.next([] { return true; }).ok());
  EXPECT_EQ(calls, "+c+b+a-c-b+c+b+a-c-b-a+x-x");
}

TEST(RouteCut, tasks_follow_their_receivers_and_precede_their_reader) {
  tenancy::Contents records;
  records.take(std::make_shared<const tenancy::Tenant>(tenancy::Tenant{.id = "t"}));
  records.take(std::make_shared<const tenancy::Group>(chained_group()));
  for (const std::string_view id : {"a", "a#0", "a#1", "b", "c", "x", "x#0", "x#1"}) {
    tenancy::Program record = chained_member(id[0]);
    record.id = id;
    if (id[0] == 'a' || id[0] == 'x')
      record.partitioning = {.has_stateful_tasks = true, .is_independent = true, .readers = 1};
    records.take(std::make_shared<const tenancy::Program>(record));
  }
  std::string calls;
  transfer::ArchiveContents archive;
  archive.cluster.groups.push_back(chained_group());
  transfer::ArchiveSource source;
  source.routed_pipelines = &routed_pipelines;
  source.open_files = [](const std::string& /*tenant*/) { return std::string(); };
  source.open_pipeline = [&](transfer::ArchiveSource::Pipeline& pipeline) {
    calls += "+";
    archive.programs.push_back({.record = *pipeline.record, .versions = {}, .bytes = 1});
    pipeline.catch_up = [&calls, id = pipeline.record->id] {
      calls += "-" + id;
      return Result<void>();
    };
    return true;
  };
  transfer::ArchiveWriter writer(source, records, "t");
  while (!writer.has_ended()) ASSERT_TRUE(writer.next([] { return true; }).ok());
  EXPECT_EQ(calls, "+++++-c-b-a-a#0-a#1+++-x-x#0-x#1");
  EXPECT_EQ(restored_routes(archive, [](const auto& /*program*/) { return true; }).continued,
            (std::set<std::string>{"a#0", "a#1", "b", "x#1"}));
}

}  // namespace
}  // namespace varpulis::cluster
