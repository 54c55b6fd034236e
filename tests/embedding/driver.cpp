// An embedding program that does what life_test.py says, a command a line, and answers each with `ok` or `error: ...`.
//   usage: embedded_driver PROGRAM_FILE STATE_DIR CHECKPOINT_INTERVAL_MS
//   feed SECONDS KEY VALUE ...   events of type T, three words each
//   reload FILE | checkpoint | stop
#include <poll.h>
#include <unistd.h>

#include <fstream>
#include <iostream>
#include <sstream>

#include "varpulis/varpulis.h"

namespace {

varpulis::Program::Result compiled(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return varpulis::Program::compile(text.str(), path);
}

std::optional<std::string> obey(varpulis::LiveEngine& engine, const std::string& line) {
  std::istringstream words(line);
  std::string command, path, key;
  words >> command;
  if (command == "checkpoint") return engine.checkpoint();
  if (command == "stop") return engine.stop();
  if (command == "reload" && words >> path) {
    const varpulis::Program::Result next = compiled(path);
    return next.program ? engine.reload(*next.program) : next.problems.front().message;
  }
  std::vector<varpulis::Event> events;
  for (std::int64_t seconds = 0, value = 0; words >> seconds >> key >> value;)
    events.push_back({.type = "T", .time_ns = seconds * 1'000'000'000, .fields = {{"k", key}, {"v", value}}});
  return engine.feed(events);
}

void answer(const std::optional<std::string>& wrong) {
  std::cout << (wrong ? "error: " + *wrong : "ok") << '\n' << std::flush;
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 4) return 2;
  const varpulis::Program::Result first = compiled(arguments[1]);
  if (!first.program) {
    answer(first.problems.front().message);
    return 1;
  }
  const varpulis::Handlers handlers{
      .warning = [](std::string_view, std::string_view text) { std::cerr << text << '\n'; }};
  const varpulis::Duration interval{std::strtoull(arguments[3], nullptr, 10) * 1'000'000};
  varpulis::LiveEngine::Started started = varpulis::LiveEngine::start(
      *first.program, handlers, {.state_dir = arguments[2], .checkpoint_interval = interval});
  answer(started.engine ? std::nullopt : std::optional(started.error));
  if (!started.engine) return 1;
  for (std::string line; line != "stop";) {
    // The test sends a command once it has the answer to the one before, so none waits in the buffer of std::cin.
    if (pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0}; ::poll(&input, 1, 0) > 0) {
      if (!std::getline(std::cin, line)) return 1;
      answer(obey(*started.engine, line));
    } else if (const std::optional<std::string> wrong = started.engine->step({5'000'000})) {
      std::cerr << *wrong << '\n';
      return 1;
    }
  }
}
