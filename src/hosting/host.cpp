#include "hosting/host.h"

#include <algorithm>
#include <condition_variable>
#include <filesystem>

#include "base/hinted_message.h"
#include "hosting/crash_watch.h"
#include "hosting/transfer.h"
#include "live/identity.h"

namespace varpulis::hosting {
namespace {

constexpr std::size_t waiting_threads = 32, waiting_threads_of_owner = 4;

}  // namespace

Host::Host(const catalog::Catalog& catalog, Clock& clock, Options options) : catalog_(catalog), clock_(clock), options_(std::move(options)) {}

Host::~Host() {
  // They leave the executors before those end.
  programs_.clear();
  executor_.reset();
  waiting_executor_.reset();
}

Result<std::unique_ptr<Host>> Host::open(const catalog::Catalog& catalog, Clock& clock, Options options) {
  std::unique_ptr<Host> host(new Host(catalog, clock, std::move(options)));
  if (!host->options_.folder.empty()) {
    host->disk_ = journal::system_disk();
    const auto now = [&clock] { return clock.now(); };
    auto opened = journal::Journal::open(*host->disk_, host->options_.folder + "/journal", {.now = now});
    if (!opened && opened.error().code() == ErrorCode::invalid_data)
      return Error(ErrorCode::invalid_data,
                   with_default_hint("cannot recover the accepted events from the journal: " + opened.error().message(),
                                     "put back an intact copy of the file, or start with a new --state-dir and run "
                                     "`varpulis restore`, which loses the events accepted after the backup"));
    VARPULIS_TRY(host->journal_, std::move(opened));
    host->syncs_ = std::make_unique<journal::SyncThread>(*host->journal_);
    host->shared_journal_ = std::make_unique<journal::SharedJournal>(*host->journal_, host->syncs_.get());
    host->disk_room_ = std::make_unique<DiskRoom>(*host->disk_, *host->journal_, clock);
  }
  const MemoryLimits& memory = host->options_.memory;
  if (memory.server != UINT64_MAX) host->memory_watch_ = std::make_unique<MemoryWatch>(memory.server);
  MemoryWatch* const watch = host->memory_watch_.get();
  host->memory_ = std::make_unique<MemoryBudget>(
      memory, MemoryBudget::Process{.used = [watch] { return watch == nullptr ? 0 : watch->used(); }, .trim = [watch] { return watch == nullptr ? 0 : watch->trim(); }});
  const std::size_t threads = host->options_.threads;
  host->executor_ = std::make_unique<Executor>(clock, Executor::Options{.threads = threads, .threads_of_group = threads - std::min<std::size_t>(threads, 1), .threads_behind = threads});
  host->waiting_executor_ = std::make_unique<Executor>(clock, Executor::Options{.threads = waiting_threads, .threads_of_group = waiting_threads_of_owner});
  return host;
}

Host::Owner& Host::owner_named(std::string_view name) {
  const MutexLock lock(mutex_);
  auto known = owners_.find(name);
  if (known == owners_.end()) known = owners_.emplace(name, std::make_unique<Owner>()).first;
  return *known->second;
}

std::string Host::folder_of(std::string_view id) const { return options_.folder.empty() ? std::string() : fmt::format("{}/programs/{}", options_.folder, id); }

Result<std::string> Host::identity_of(const std::string& id, std::uint32_t number) const {
  std::string own = identity_for(id);
  const std::string folder = folder_of(id);
  if (folder.empty()) return own;
  std::error_code error;
  const bool is_new = std::filesystem::create_directories(folder, error);
  if (error)
    return Error(
        ErrorCode::io,
        fmt::format("cannot create directory {}: {}. Hint: check the permissions and free space of --state-dir", folder,
                    error.message()));
  if (is_new) return live::identity_in(folder, [&own] { return own; });
  // Release 0.2 named a state after its number in the journal. Brokers know it by that, also while the disk is too full
  // to note it.
  std::string former = fmt::format("{:08x}", number);
  bool lacks_one = false;
  Result<std::string> known = live::identity_in(folder, [&] {
    lacks_one = true;
    return former;
  });
  if (lacks_one) return former;
  return known;
}

Result<std::shared_ptr<Program>> Host::start(const std::string& owner, std::string id, std::string name,
                                             std::uint32_t number, std::shared_ptr<const plan::Plan> plan,
                                             Opening opening, Tenure tenure) {
  VARPULIS_TRY(std::string state_id, identity_of(id, number));
  Owner& whose = owner_named(owner);
  const bool waits = live::asks_others(*plan) || tenure.tasks.group != nullptr;
  std::function<Allowance(std::uint64_t)> allow;
  if (options_.allow) allow = [this, owner](std::uint64_t events) { return options_.allow(owner, events); };
  std::shared_ptr<live::RecentInput> recent_input;
  if (options_.recent_input_bytes > 0)
    recent_input = std::make_shared<live::RecentInput>(
        std::min<std::size_t>(options_.recent_input_bytes, options_.memory.server / 16), recent_input_used_);
  const Surroundings surroundings{.catalog = catalog_,
                                  .clock = clock_,
                                  .executor = waits ? *waiting_executor_ : *executor_,
                                  .savers = *waiting_executor_,
                                  .memory = *memory_,
                                  .memory_watch = memory_watch_.get(),
                                  .limits = options_.limits,
                                  .stopped = options_.stopped,
                                  .warned = options_.warned,
                                  .allow = allow,
                                  .journal = shared_journal_.get(),
                                  .disk = disk_room_.get(),
                                  .checkpoint_interval = options_.checkpoint_interval,
                                  .permissions = options_.permissions,
                                  .release = options_.release,
                                  .opening = opening,
                                  .tenure = std::move(tenure),
                                  .alerts = options_.alerts,
                                  .recent_input = std::move(recent_input),
                                  .process_watch = &process_watch_,
                                  .leader_watch = options_.leader_watch,
                                  .routes = options_.routes};
  VARPULIS_TRY(std::unique_ptr<Program> started,
               Program::start({.id = id,
                               .name = std::move(name),
                               .number = number,
                               .state_id = std::move(state_id),
                               .folder = folder_of(id),
                               .group = waits ? &whose.waiting : &whose.working,
                               .saving_group = &whose.waiting,
                               .owner = &whose.results,
                               .tenant = options_.tenant_of ? options_.tenant_of(owner) : owner},
                              std::move(plan), surroundings));
  std::shared_ptr<Program> program = std::move(started);
  const MutexLock lock(mutex_);
  programs_[std::move(id)] = program;
  return program;
}

TaskSet Host::tasks_of(const Assignment& program) {
  if (program.partitions <= 1 || program.has_stateful_tasks) return {};
  return {.count = program.partitions,
          .group = options_.link_tasks ? options_.link_tasks(program) : local_task_group(task_pool_, program.owner)};
}

std::shared_ptr<Program> Host::find(std::string_view id) const {
  const MutexLock lock(mutex_);
  const auto found = programs_.find(id);
  return found == programs_.end() ? nullptr : found->second;
}

std::vector<std::shared_ptr<Program>> Host::programs() const {
  const MutexLock lock(mutex_);
  std::vector<std::shared_ptr<Program>> all;
  all.reserve(programs_.size());
  for (const auto& [id, program] : programs_) all.push_back(program);
  return all;
}

/// Where the recent input of all programs is too much, those that have most give some up.
void Host::share_recent_input() {
  std::size_t left = options_.memory.server / 16;
  if (recent_input_used_ <= left) return;
  std::vector<std::pair<std::size_t, std::shared_ptr<live::RecentInput>>> inputs;
  for (const std::shared_ptr<Program>& program : programs())
    inputs.emplace_back(program->recent_input()->bytes(), program->recent_input());
  std::ranges::sort(inputs, {}, [](const auto& each) { return each.first; });
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    const std::size_t share = std::min(inputs[i].first, left / (inputs.size() - i));
    inputs[i].second->shrink_to(share);
    left -= share;
  }
}

std::vector<std::string> Host::look_after() {
  std::vector<std::string> news;
  share_recent_input();
  if (disk_room_ && disk_room_->look(news)) {
    for (const std::shared_ptr<Program>& program : programs()) program->wake();
  }
  if (!disk_room_ || !disk_room_->is_full()) process_watch_.confirm(clock_.now());
  memory_->look();
  if (const bool is_short = memory_->is_short(); is_short != std::exchange(was_short_of_memory_, is_short)) {
    news.push_back(fmt::format("the server is using {} of {} MB of memory (--max-memory): {}", memory_->used() >> 20U,
                               options_.memory.server >> 20U,
                               is_short ? "events and deployments are rejected until usage drops. Hint: if this "
                                          "persists, increase --max-memory or remove a pipeline"
                                        : "accepting events and deployments again"));
  }
  return news;
}

void Host::end(std::string_view id) {
  std::shared_ptr<Program> program;
  {
    const MutexLock lock(mutex_);
    const auto found = programs_.find(id);
    if (found == programs_.end()) return;
    program = std::move(found->second);
    programs_.erase(found);
  }
  program->end();
}

std::optional<live::StopNote> Host::forgive(std::string_view id) {
  end(id);
  if (options_.folder.empty()) return std::nullopt;
  std::optional<live::StopNote> note = live::read_stop_note(folder_of(id));
  live::remove_stop_note(folder_of(id));
  MemoryWatch::remove_note(folder_of(id));
  return note;
}

Result<void> Host::prepare(std::string_view id, const std::function<void()>& work) const { return hosting::prepare(folder_of(id), options_.release, work); }

Result<void> Host::remove(std::string_view id, std::uint32_t number) {
  end(id);
  const std::string folder = folder_of(id);
  if (folder.empty()) return {};
  VARPULIS_CHECK(journal_->release(number, journal_->next_number(number)));
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (error)
    return Error(
        ErrorCode::io,
        fmt::format("cannot remove {}: {}. Hint: check the permissions of the directory, and the disk for errors",
                    folder, error.message()));
  return {};
}

bool Host::close(std::int64_t time, std::vector<std::string>& errors) {
  struct Closing {
    Mutex mutex;
    std::condition_variable done;
    std::size_t left VARPULIS_GUARDED_BY(mutex) = 0;
    std::vector<std::string> errors VARPULIS_GUARDED_BY(mutex);
  };
  // Programs that take longer than we wait find it still there.
  const auto closing = std::make_shared<Closing>();
  const std::vector<std::shared_ptr<Program>> all = programs();
  {
    const MutexLock lock(closing->mutex);
    closing->left = all.size();
  }
  for (const std::shared_ptr<Program>& program : all) {
    program->close([closing, name = program->who().name](const Result<void>& closed) {
      const MutexLock lock(closing->mutex);
      if (!closed) closing->errors.push_back(fmt::format("{}: {}", name, closed.error().message()));
      if (--closing->left == 0) closing->done.notify_all();
    });
  }
  MutexLock lock(closing->mutex);
  const bool is_done = closing->done.wait_for(lock, std::chrono::nanoseconds(time),
                                              [&]() VARPULIS_REQUIRES(closing->mutex) { return closing->left == 0; });
  errors = closing->errors;
  return is_done;
}

}  // namespace varpulis::hosting
