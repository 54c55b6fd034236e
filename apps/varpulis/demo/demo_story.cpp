#include "apps/varpulis/demo/demo_story.h"

#include <algorithm>
#include <filesystem>

#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/input/program_file.h"
#include "engine/silent_sink.h"
#include "input/reader.h"
#include "os/text_file.h"
#include "report/match_timeline.h"

namespace varpulis::app {
namespace {

constexpr std::size_t columns_max = 80;
constexpr std::string_view program_file = "leak.vpl", events_file = "day.jsonl";

constexpr std::string_view program = R"(# A room's heating is off, and yet each of four readings is warmer than the one
# before it: a valve leaks. Every reading is within the normal range.
stream Leak = HeatingOff as off
    -> Reading{4}.increasing(celsius) as warmer
    .partition_by(room)
    .within(10m)
    .each()
    .alert(message: "{room} gets warmer although its heating is off")
    .emit(room: room, from: first(warmer).celsius, to: last(warmer).celsius)
)";

constexpr std::string_view events = R"({"event_type": "HeatingOff", "timestamp": "2026-03-02T09:00:20Z", "room": "lab"}
{"event_type": "HeatingOff", "timestamp": "2026-03-02T09:00:40Z", "room": "bar"}
{"event_type": "Reading", "timestamp": "2026-03-02T09:01:00Z", "room": "bar", "celsius": 21.3}
{"event_type": "Reading", "timestamp": "2026-03-02T09:01:10Z", "room": "lab", "celsius": 20.6}
{"event_type": "Reading", "timestamp": "2026-03-02T09:02:00Z", "room": "bar", "celsius": 21.4}
{"event_type": "Reading", "timestamp": "2026-03-02T09:02:10Z", "room": "lab", "celsius": 20.8}
{"event_type": "Reading", "timestamp": "2026-03-02T09:03:00Z", "room": "bar", "celsius": 21.2}
{"event_type": "Reading", "timestamp": "2026-03-02T09:03:10Z", "room": "lab", "celsius": 21.1}
{"event_type": "Reading", "timestamp": "2026-03-02T09:04:00Z", "room": "bar", "celsius": 21.0}
{"event_type": "Reading", "timestamp": "2026-03-02T09:04:10Z", "room": "lab", "celsius": 21.5}
{"event_type": "Reading", "timestamp": "2026-03-02T09:05:00Z", "room": "bar", "celsius": 20.9}
{"event_type": "Reading", "timestamp": "2026-03-02T09:05:10Z", "room": "lab", "celsius": 21.8}
)";

/// The text as a shell reads it as one word.
std::string shell_word(const std::string& text) {
  constexpr std::string_view plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./+,:@%-";
  if (text.find_first_not_of(plain) == std::string::npos) return text;
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

/// Shows matches and what `.alert` says of them.
class StorySink final : public engine::SilentSink {
 public:
  explicit StorySink(Output& output) : output_(output) {}
  void alert(std::string_view stream, std::string_view message, std::string_view) override { output_.write(fmt::format("{}: {}\n", stream, message)); }
  void match(const catalog::MatchRecord& record) override {
    output_.write(report::timeline_text(record, {.columns = std::min(output_.columns(), columns_max), .has_colour = output_.is_colored()}));
  }

 private:
  Output& output_;
};

}  // namespace

Result<void> show_story(Session& session) {
  session.out.write(
      fmt::format("\nThose alerts need only thresholds. This rule detects what no threshold can:\n\n{}\n", program));
  const auto plan = compile({.name = std::string(program_file), .text = std::string(program)}, sema::Purpose::simulate, session, true).plan;
  VARPULIS_ASSERT(plan != nullptr);
  StorySink sink(session.out);
  engine::Engine engine(plan, {}, sink);
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader({.path = std::string(events_file), .text = std::string(events)}));
  data::EpochBuilder builder(engine.projection());
  for (bool more = true; more;) {
    VARPULIS_TRY(more, reader->read(builder, 1024));
    engine.feed(builder.finish());
  }
  engine.finish();
  return {};
}

Result<void> write_story(const std::string& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot create directory {}: {}. Hint: pass a writable location to --write",
                                            folder, error.message()));
  const std::pair<std::string, std::string_view> files[] = {{folder + "/" + std::string(program_file), program}, {folder + "/" + std::string(events_file), events}};
  for (const auto& [path, text] : files) {
    if (!std::filesystem::exists(path, error)) continue;
    const Result<std::string> there = os::read_file(path);
    if (!there || *there != text)
      return Error(ErrorCode::already_exists, fmt::format("{} already exists with different content. Hint: pass "
                                                          "another directory to --write",
                                                          path));
  }
  for (const auto& [path, text] : files) VARPULIS_CHECK(os::write_file(path, text));
  return {};
}

std::string next_steps(std::string_view folder) {
  const auto path = [&](std::string_view file) { return shell_word(fmt::format("{}/{}", folder, file)); };
  const std::string rule = path(program_file), day = path(events_file);
  return fmt::format("  {0} run {1} {2} --html {3}\n  {0} whynot {1} -r Leak -e {2} --where 'room == \"bar\"'\n", program_name, rule, day, path("alerts.html"));
}

}  // namespace varpulis::app
