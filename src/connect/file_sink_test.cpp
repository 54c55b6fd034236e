#include "connect/file_sink.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <unistd.h>

#include "connect/file_position.h"
#include "connect/rotation.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view row = R"({"event_type": "S", "timestamp": "2026-03-02T09:00:00Z", "v": 1})"
                                 "\n";

/// A file that is gone when the test ends, and sinks that write to it.
class FileSinks : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string folder = (std::filesystem::temp_directory_path() / "varpulis-XXXXXX").string();
    ASSERT_NE(::mkdtemp(folder.data()), nullptr);
    folder_ = folder;
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  [[nodiscard]] std::string path() const { return (folder_ / "out.jsonl").string(); }
  [[nodiscard]] catalog::ConnectorSettings settings() const {
    return {.connector = "Out", .type = "file", .parameters = {{"path", data::Value::text(path())}}};
  }
  [[nodiscard]] std::unique_ptr<catalog::Sink> open() const { return open_file_sink(settings(), {}).value(); }
  static void write(catalog::Sink& sink, std::string_view lines) { ASSERT_TRUE(sink.write({.lines = lines, .count = 1}).ok()); }
  [[nodiscard]] std::string content() const {
    std::ifstream file(path());
    return {std::istreambuf_iterator<char>(file), {}};
  }
  void append(std::string_view text) const { std::ofstream(path(), std::ios::app) << text; }
  /// The place behind one row.
  [[nodiscard]] std::string place_after_a_row() const {
    const std::unique_ptr<catalog::Sink> sink = open();
    write(*sink, row);
    EXPECT_EQ(*sink->make_durable(), 1U);
    return *sink->place();
  }
  [[nodiscard]] std::string refusal(std::string_view place) const {
    const std::string before = content();
    const Result<void> back = open()->go_back(place);
    EXPECT_EQ(content(), before);
    return back ? "" : back.error().message();
  }

 private:
  std::filesystem::path folder_;
};

TEST_F(FileSinks, name_a_position_that_they_cannot_read) {
  append(row);
  EXPECT_NE(refusal("twelve").find("the saved file position `twelve` is corrupt or from a newer release"),
            std::string::npos);
}

TEST_F(FileSinks, take_back_what_came_behind_a_place) {
  append("a line from before\n");
  const std::string place = place_after_a_row();
  const std::string then = content();
  append(row);
  append(row.substr(0, 30));  // the program was killed in the middle of it
  const std::unique_ptr<catalog::Sink> sink = open();
  ASSERT_TRUE(sink->go_back(place).ok());
  EXPECT_EQ(content(), then);
  write(*sink, row);
  EXPECT_EQ(content(), then + std::string(row));
  EXPECT_TRUE(sink->still_has(place));
}

TEST_F(FileSinks, leave_a_file_alone_that_is_another_one) {
  const std::string place = place_after_a_row();
  std::filesystem::remove(path());
  EXPECT_NE(refusal(place).find(
                fmt::format("the file shrank from {} to 0 bytes. Hint: restore the original file", row.size())),
            std::string::npos);
  EXPECT_FALSE(open()->still_has(place));
  append(std::string(row.size(), 'x') + "\n");
  EXPECT_NE(refusal(place).find("the file was replaced"), std::string::npos);
  EXPECT_FALSE(open()->still_has(place));
}

TEST_F(FileSinks, never_remove_lines_of_others) {
  const std::string place = place_after_a_row();
  append(row);
  append("a remark\n");
  EXPECT_NE(refusal(place).find("the file contains a line that this pipeline did not write, `a remark`. Hint: move "
                                "that line to another file"),
            std::string::npos);
}

TEST_F(FileSinks, never_remove_rows_while_others_write_to_the_file) {
  const std::string place = place_after_a_row();
  EXPECT_EQ(refusal(place), "");
  const std::unique_ptr<catalog::Sink> other = open();
  write(*other, row);
  EXPECT_NE(refusal(place).find("the file has other writers"), std::string::npos);
}

TEST_F(FileSinks, remember_that_others_wrote_to_the_file) {
  std::string place;
  {
    const std::unique_ptr<catalog::Sink> sink = open(), other = open();
    write(*sink, row);
    write(*other, row);
    place = *sink->place();
  }
  EXPECT_EQ(refusal(place), "");
  append(row);
  EXPECT_NE(refusal(place).find("the file has other writers"), std::string::npos);
}

TEST_F(FileSinks, of_one_file_have_one_target) {
  catalog::ConnectorSettings other = settings();
  other.parameters[0].second = data::Value::text(std::filesystem::path(path()).parent_path().string() + "/./out.jsonl");
  EXPECT_EQ(target_of_file(settings()), target_of_file(other));
  EXPECT_EQ(path_of_sink({.connector = "Out", .type = "file", .parameters = {}}), "Out.jsonl");
}

TEST_F(FileSinks, have_no_place_in_a_device) {
  catalog::ConnectorSettings device = settings();
  device.parameters[0].second = data::Value::text("/dev/null");
  const std::unique_ptr<catalog::Sink> sink = open_file_sink(device, {}).value();
  write(*sink, row);
  EXPECT_EQ(*sink->make_durable(), 1U);
  EXPECT_EQ(*sink->place(), "");
}

TEST_F(FileSinks, put_the_file_aside_and_bring_it_back) {
  catalog::ConnectorSettings rotated = settings();
  rotated.parameters.emplace_back("rotate", data::Value::text("200B"));  // three rows
  const auto files = [&] {
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(std::filesystem::path(path()).parent_path())) names.push_back(entry.path().filename().string());
    std::ranges::sort(names);
    return names;
  };
  std::string place;
  {
    const std::unique_ptr<catalog::Sink> sink = open_file_sink(rotated, {}).value();
    write(*sink, row);
    place = *sink->place();
    for (int i = 0; i < 8; ++i) write(*sink, row);
    EXPECT_EQ(files(), (std::vector<std::string>{"out.2026-03-02.2.jsonl", "out.2026-03-02.jsonl", "out.jsonl"}));
    EXPECT_TRUE(sink->still_has(place));
  }
  std::unique_ptr<catalog::Sink> sink = open_file_sink(rotated, {}).value();
  ASSERT_TRUE(sink->go_back(place).ok());
  EXPECT_EQ(files(), std::vector<std::string>{"out.jsonl"});
  EXPECT_EQ(content(), row);
  // Another writer's lines are never removed.
  for (int i = 0; i < 3; ++i) write(*sink, row);
  append("a note\n");
  sink.reset();
  EXPECT_NE(open_file_sink(rotated, {})
                .value()
                ->go_back(place)
                .error()
                .message()
                .find("the file contains a line that this pipeline did not write, `a note`"),
            std::string::npos);
}

/// The same with `format: "csv"`.
class Tables : public FileSinks {
 protected:
  [[nodiscard]] Result<std::unique_ptr<catalog::Sink>> table(std::string_view rotate = {}) const {
    catalog::ConnectorSettings csv = settings();
    csv.parameters.emplace_back("format", data::Value::text("csv"));
    if (!rotate.empty()) csv.parameters.emplace_back("rotate", data::Value::text(std::string(rotate)));
    return open_file_sink(csv, {});
  }
};

constexpr std::string_view other_row = R"({"event_type": "S", "timestamp": "2026-03-02T09:00:01Z", "v": null, "note": "a \"b\",\nc"})"
                                       "\n";
constexpr std::string_view first_lines = "event_type,timestamp,v,_more\nS,2026-03-02T09:00:00Z,1,\n";

TEST_F(Tables, have_the_columns_of_their_first_row) {
  const std::unique_ptr<catalog::Sink> sink = table().value();
  write(*sink, row);
  EXPECT_EQ(content(), first_lines);
  write(*sink, other_row);
  const std::string more = R"("{""note"": ""a \""b\"",\nc""}")";
  EXPECT_EQ(content(), fmt::format("{}S,2026-03-02T09:00:01Z,,{}\n", first_lines, more));
  // The next run goes on with them.
  write(*table().value(), row);
  EXPECT_TRUE(content().ends_with("\nS,2026-03-02T09:00:00Z,1,\n")) << content();
}

TEST_F(Tables, quote_what_has_to_be) {
  write(*table().value(), other_row);
  EXPECT_EQ(content(), "event_type,timestamp,v,note,_more\nS,2026-03-02T09:00:01Z,,\"a \"\"b\"\",\nc\",\n");
}

TEST_F(Tables, go_back_to_a_place_and_to_an_empty_file) {
  std::string nothing, place;
  {
    const std::unique_ptr<catalog::Sink> sink = table().value();
    nothing = *sink->place();
    write(*sink, row);
    ASSERT_TRUE(sink->make_durable().ok());
    place = *sink->place();
    write(*sink, other_row);
  }
  append("S,2026-03");  // the program was killed in the middle of it
  ASSERT_TRUE(table().value()->go_back(place).ok());
  EXPECT_EQ(content(), first_lines);
  const std::unique_ptr<catalog::Sink> sink = table().value();
  ASSERT_TRUE(sink->go_back(nothing).ok());
  EXPECT_EQ(content(), "");
  write(*sink, row);
  EXPECT_EQ(content(), first_lines);
}

TEST_F(Tables, leave_other_files_and_rows_alone) {
  std::string place;
  {
    const std::unique_ptr<catalog::Sink> sink = table().value();
    write(*sink, row);
    place = *sink->place();
  }
  append("total,1\n");
  EXPECT_NE(table().value()->go_back(place).error().message().find("`total`"), std::string::npos);
  std::filesystem::remove(path());
  append(row);
  EXPECT_NE(table().error().message().find("the existing file is not a CSV output of this pipeline"),
            std::string::npos);
}

TEST_F(Tables, begin_each_part_with_a_header) {
  const std::unique_ptr<catalog::Sink> sink = table("70B").value();
  write(*sink, row);
  write(*sink, other_row);
  EXPECT_TRUE(content().starts_with("event_type,timestamp,v,note,_more\n")) << content();
}

TEST(Rotation, takes_sizes_and_days) {
  const auto rules = [](std::string_view rotate) {
    return RotationRules::of({.connector = "Out", .type = "file", .parameters = {{"rotate", data::Value::text(std::string(rotate))}}});
  };
  EXPECT_EQ((*rules("100MB"))->bytes_max, 100U << 20U);
  EXPECT_EQ((*rules("2 g"))->bytes_max, std::uint64_t{2} << 30U);
  EXPECT_TRUE((*rules("day"))->by_day);
  for (const std::string_view wrong : {"100", "MB", "-1MB", "week", "1.5GB"}) EXPECT_FALSE(rules(wrong).ok()) << wrong;
}

TEST(Rotation, names_the_first_and_last_day) {
  EXPECT_EQ(day_text(day_of(EventTime::min())), "1677-09-21");
  EXPECT_EQ(day_text(day_of(EventTime::max())), "2262-04-11");
  EXPECT_EQ(read_day("1677-09-21"), day_of(EventTime::min()));
  EXPECT_EQ(read_day("2262-04-11"), day_of(EventTime::max()));
  EXPECT_EQ(read_day("1969-12-31"), -1);
  EXPECT_EQ(read_day("2262-04-12"), no_day);
}

TEST(Rotation, rejects_a_position_with_an_invalid_day) {
  const auto with_day = [](const std::string& day) {
    return FilePosition::read("2 " + day + " - 1 67 9e3779b97f4a7c15");
  };
  EXPECT_EQ(with_day("1970-01-02").value().day, 1);
  EXPECT_EQ(with_day("-").value().day, no_day);
  for (const char* day : {"", "today", "2026-02-30", "2262-04-12"}) EXPECT_FALSE(with_day(day).has_value()) << day;
}

}  // namespace
}  // namespace varpulis::connect
