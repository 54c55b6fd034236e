#include "node/engine_process.h"

#include <filesystem>

#include "node/directory.h"
#include "os/file_system.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t healthy_after = 2 * ns_per_s, restart_pause_min = 200 * ns_per_ms,
                       restart_pause_max = 10 * ns_per_s;

}  // namespace

std::string find_engine(std::string_view name, const std::string& given) {
  if (!given.empty()) return !os::check_permission(given, os::Permission::execute) ? given : std::string();
  const std::filesystem::path here = os::executable_directory();
  for (const std::filesystem::path& each : {here / name, here / "../lib/varpulis" / name}) {
    if (!os::check_permission(each.string(), os::Permission::execute)) return each.lexically_normal().string();
  }
  return {};
}

EngineProcess::~EngineProcess() {
  stop();
  for (std::string& variable : options_.environment) zeroize(variable);
}

std::string EngineProcess::start() {
  const Result<void> space = check_disk_space(options_.data_directory);
  const bool was_waiting = std::exchange(waits_for_space_, !space);
  if (!space) return was_waiting ? "" : fmt::format("{} cannot start: {}", options_.name, space.error().message());
  started_at_ = clock_.now();
  ++starts_;
  os::SpawnOptions spawn{.program = options_.program,
                         .arguments = options_.arguments,
                         .environment = options_.environment,
                         .is_supervised = true};
  os::Attempt<os::File> output;
  if (!options_.output.empty()) {
    output = os::File::open(options_.output, {os::Access::write, os::Create::or_truncate, os::Visibility::owner_only});
    spawn.output = spawn.error = &output.value;
  }
  auto [child, error] = output.error ? os::Attempt<os::Process>{.error = output.error} : os::Process::spawn(spawn);
  child_ = std::move(child);
  if (!error) return {};
  next_start_ = started_at_ + restart_pause_max;
  return fmt::format("cannot start {}: {}", options_.name, error.message());
}

std::string EngineProcess::notice_end() {
  const std::optional<os::ExitStatus> status = pid() == 0 ? std::nullopt : child_.try_wait();
  if (!status) return {};
  const std::int64_t now = clock_.now();
  exit_code_ = status->code;
  // One that was ended from outside can run; one that gives up by itself may do so again.
  pause_ = status->termination != 0 || now - started_at_ >= healthy_after
               ? 0
               : std::clamp(2 * pause_, restart_pause_min, restart_pause_max);
  next_start_ = now + pause_;
  if (status->termination != 0)
    return fmt::format("{} was terminated by signal {}", options_.name, status->termination);
  const std::string words = options_.last_words ? options_.last_words() : std::string();
  return fmt::format("{} exited with code {}{}{}", options_.name, exit_code_, words.empty() ? "" : ": ", words);
}

std::string EngineProcess::look_after() {
  const std::string news = notice_end();
  const std::string failure = pid() == 0 && clock_.now() >= next_start_ ? start() : std::string();
  return news + (news.empty() || failure.empty() ? "" : "; ") + failure;
}

void EngineProcess::stop() {
  os::Process child = std::move(child_);  // its destructor kills a child that does not exit in time
  child.send(os::Signal::stop);
  const std::int64_t end = clock_.now() + options_.stop_patience;
  while (child.id() != 0 && !child.try_wait() && clock_.now() < end)
    static_cast<void>(clock_.wait_until(clock_.now() + 10 * ns_per_ms));
}

}  // namespace varpulis::node
