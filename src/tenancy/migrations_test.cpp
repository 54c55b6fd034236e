#include "tenancy/migrations.h"

#include <fstream>

#include "tenancy/contents.h"
#include "tenancy/directory.h"
#include "tenancy/testing/samples.h"

namespace varpulis::tenancy {
namespace {

// What a file of each schema holds, beginning with 1, as statements that fill one of its own.
constexpr std::array<std::string_view, 6> rows_of_schema{
    "INSERT INTO tenants VALUES ('plant', 'Plant', 'pro', 20, 50000, 100, 10000000, 1, 5, 9);"
    "INSERT INTO keys VALUES ('key', 'plant', 'gate', 'vpl_01234567', 3, 6, 0, 0, "
    "'2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b');"
    "INSERT INTO programs VALUES ('heat', 'plant', 'Heat', 'stream A = B', 7, 8, 41, 1, 'why');"
    "INSERT INTO users VALUES ('ada', 'plant', 'ada', 'ada@example.org', 'x', 2, 9, 1);"
    "INSERT INTO numbers VALUES ('next program', 42);",
    "INSERT INTO usage VALUES ('plant', 674, 17);",
    "INSERT INTO versions VALUES ('heat', 4, 'stream A = C', 7);"
    "INSERT INTO moves VALUES ('move', 'plant', 10, 3, 4, 'https://second:9000', 'ticket', 1, 'gone', 'plant', 'Gone', "
    "'', 7, 8, 40, 0, '');",
    "INSERT INTO machines VALUES ('w1', 11, 'http://w1:9000', 'disk', '0.2.0', 'zone=a', 4, 100, 1);"
    "INSERT INTO placements VALUES ('heat-41', 7, 'heat', 'plant', 2, 1, 0, 'zone=a', 'w1', 5, 39, '', 0);"
    "INSERT INTO pipeline_groups VALUES ('group', 'plant', 'Ovens', 12, '{}');"
    "INSERT INTO connectors VALUES ('plant/Bus', 'plant', 'Bus', 13, 'mqtt', '{}', '');"
    "INSERT INTO models VALUES ('plant/wear', 'plant', 'wear', 14, 15, 'onnx', '[]', '[]', '', 3, 'hash');",
    "INSERT INTO programs VALUES ('wide', 'plant', 'Wide', '', 7, 8, 38, 0, '', 4, 'oven', 0, 2, 8, 1);",
    "INSERT INTO programs VALUES ('big', 'plant', 'Big', '', 7, 8, 20, 0, '', 8, '', 1, 0, 0, 0, 1, 0, 4, 3, 2, 5);"
    "UPDATE placements SET journal_stream = 3;"};

TEST(Migrations, bring_every_older_schema_to_the_newest_with_all_that_it_holds) {
  ASSERT_EQ(rows_of_schema.size(), migrations().size());
  for (std::size_t schema = 1; schema <= migrations().size(); ++schema) {
    SCOPED_TRACE(schema);
    const testing::Folder folder;
    {
      Result<Database> database = Database::open(folder / "tenancy.db");
      ASSERT_TRUE(database);
      for (std::size_t i = 0; i < schema; ++i) {
        ASSERT_TRUE(migrate(*database, i + 1));
        const Result<void> filled = database->execute(std::string(rows_of_schema[i]));
        ASSERT_TRUE(filled) << filled.error().message();
      }
    }
    const Result<std::unique_ptr<Directory>> directory = Directory::open(folder / "tenancy.db");
    ASSERT_TRUE(directory) << directory.error().message();
    const Quota quota{.programs_max = 20, .events_per_second_max = 50'000, .streams_max = 100, .events_per_month_max = 10'000'000};
    EXPECT_EQ(*(*directory)->tenant("plant"), (Tenant{.id = "plant", .name = "Plant", .tier = "pro", .quota = quota, .state = Tenant::State::trial,
                                                      .created_at = 5, .trial_ends_at = 9}));
    EXPECT_EQ((*directory)->caller_of("secret", 8), (Caller{.key_id = "key", .tenant = "plant", .name = "gate", .rights = {3}}));
    EXPECT_EQ(*(*directory)->program("heat"), (Program{.id = "heat", .tenant = "plant", .name = "Heat", .source = "stream A = B", .created_at = 7,
                                                       .changed_at = 8, .number = 41, .is_stopped = true, .reason = "why"}));
    EXPECT_EQ(*(*directory)->user("ada"), (User{.id = "ada", .tenant = "plant", .name = "ada", .email = "ada@example.org", .password_hash = "x",
                                                .role = User::Role::admin, .created_at = 9, .is_disabled = true}));
    EXPECT_EQ((*directory)->events_of("plant", 674), schema >= 2 ? 17U : 0U);
    EXPECT_EQ((*directory)->versions("heat").back().number, schema >= 3 ? 5U : 1U);
    if (schema >= 5) {
      EXPECT_TRUE((*directory)->program("wide")->awaits_backfill);
      EXPECT_EQ((*directory)->program("wide")->partitioning,
                (Partitioning{.count = 4, .key = "oven", .count_min = 2, .count_max = 8}));
    }
    if (schema >= 6) {
      EXPECT_EQ((*directory)->program("big")->partitioning, (Partitioning{.count = 8,
                                                                          .has_stateful_tasks = true,
                                                                          .is_independent = true,
                                                                          .readers = 4,
                                                                          .workers = 3,
                                                                          .workers_min = 2,
                                                                          .workers_max = 5}));
    }
    const std::shared_ptr<const Move> move = (*directory)->departure("plant", "Gone");
    EXPECT_EQ(move ? move->target : "", schema >= 3 ? "https://second:9000" : "");
    (*directory)->read([schema](const Contents& contents) {
      const std::size_t each = schema >= 4 ? 1 : 0;
      EXPECT_EQ(contents.groups.of("plant").size() + contents.connectors.of("plant").size() +
                    contents.models.of("plant").size(),
                3 * each);
      ASSERT_EQ(contents.machines.all().size() + contents.placements.all().size(), 2 * each);
      if (each == 0) return;
      EXPECT_EQ(*contents.machines.find("w1"), (Machine{.id = "w1",
                                                        .created_at = 11,
                                                        .address = "http://w1:9000",
                                                        .disk = "disk",
                                                        .release = "0.2.0",
                                                        .labels = "zone=a",
                                                        .cores = 4,
                                                        .programs_max = 100,
                                                        .is_draining = true}));
      EXPECT_EQ(*contents.placements.find("heat-41"), (Placement{.id = "heat-41",
                                                                 .created_at = 7,
                                                                 .program = "heat",
                                                                 .owner = "plant",
                                                                 .turn = 2,
                                                                 .is_replicated = true,
                                                                 .affinity = "zone=a",
                                                                 .machine = "w1",
                                                                 .generation = 5,
                                                                 .number = 39,
                                                                 .journal_stream = schema >= 6 ? 3U : 0U}));
    });
    ASSERT_TRUE((*directory)->apply_and_wait(AddProgram{{.id = "cold", .tenant = "plant", .name = "Cold"}}));
    EXPECT_EQ((*directory)->program("cold")->number, 42U);
  }
}

TEST(Migrations, refuse_a_file_of_a_newer_release_with_that_word) {
  const testing::Folder folder;
  {
    Result<Database> database = Database::open(folder / "tenancy.db");
    ASSERT_TRUE(migrate(*database));
    ASSERT_TRUE(database->execute("PRAGMA user_version = 1000"));
  }
  const Error error = Directory::open(folder / "tenancy.db").error();
  EXPECT_EQ(error.code(), ErrorCode::version_mismatch);
  EXPECT_NE(error.message().find("newer release"), std::string::npos);
}

TEST(Migrations, refuse_files_of_others_and_leave_them_as_they_are) {
  const testing::Folder folder;
  const std::string text(5000, 'a');
  std::ofstream(folder / "text") << text;
  EXPECT_EQ(Directory::open(folder / "text").error().code(), ErrorCode::invalid_data);
  std::ifstream again(folder / "text");
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(again), {}), text);

  ASSERT_TRUE(Database::open(folder / "other.db")->execute("CREATE TABLE plants (name TEXT)"));
  EXPECT_EQ(Directory::open(folder / "other.db").error().code(), ErrorCode::invalid_data);
  EXPECT_EQ(*Database::open(folder / "other.db")->number("SELECT count(*) FROM sqlite_schema"), 1);
}

}  // namespace
}  // namespace varpulis::tenancy
