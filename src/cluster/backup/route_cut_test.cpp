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

}  // namespace
}  // namespace varpulis::cluster
