#include "hosting/memory_watch.h"

#include <cstdio>

#include "os/file_system.h"
#include "os/memory.h"
#include "os/resources.h"
#include "os/text_file.h"

namespace varpulis::hosting {
namespace {

constexpr std::string_view note_name = "/out-of-memory";
constexpr std::chrono::milliseconds busy_interval{5}, idle_interval{50};

}  // namespace

MemoryWatch::MemoryWatch(std::uint64_t bytes_max) : bytes_max_(bytes_max) {
  measure();
  thread_ = std::thread([this] { run(); });
}

MemoryWatch::~MemoryWatch() {
  {
    const MutexLock lock(mutex_);
    ends_ = true;
  }
  ending_.notify_one();
  thread_.join();
}

std::uint64_t MemoryWatch::measure() { return used_ = os::private_memory_bytes().value_or(0); }

std::uint64_t MemoryWatch::trim() {
  os::release_freed_memory();
  return measure();
}

void MemoryWatch::run() {
  MutexLock lock(mutex_);
  while (!ending_.wait_for(lock, steps_.empty() ? idle_interval : busy_interval,
                           [this]() VARPULIS_REQUIRES(mutex_) { return ends_; })) {
    lock.unlock();
    const std::uint64_t used = measure();
    lock.lock();
    look_at_steps(used);
  }
}

void MemoryWatch::look_at_steps(std::uint64_t used) {
  Step* greediest = nullptr;
  std::uint64_t most = 0;
  for (Step* const step : steps_) {
    if (used < step->used_before_ + bytes_max_ / 16) continue;
    // Steps that only wait, or compute, while another one takes the memory have no faults.
    const std::uint64_t faults = os::page_faults(step->thread_).value_or(0);
    if (!step->faults_) step->faults_ = faults;
    if (faults <= *step->faults_ + most) continue;
    most = faults - *step->faults_;
    greediest = step;
  }
  if (greediest == nullptr || used < bytes_max_ / 4 * 3 || std::exchange(greediest->is_noted_, true)) return;
  // Without a sync, for which there is no time: the system outlives the process. Without the note it is killed just the same.
  const auto note =
      os::File::open(greediest->folder_ + std::string(note_name), {os::Access::write, os::Create::or_truncate});
  std::ignore = note.value.write(fmt::format("{}\n", bytes_max_));
}

MemoryWatch::Step::Step(MemoryWatch* watch, const std::string& folder)
    : watch_(folder.empty() ? nullptr : watch), folder_(folder) {
  if (watch_ == nullptr) return;
  static thread_local const os::ThreadId own_thread = os::thread_id();
  thread_ = own_thread;
  used_before_ = watch_->used();
  const MutexLock lock(watch_->mutex_);
  watch_->steps_.push_back(this);
}

MemoryWatch::Step::~Step() {
  if (watch_ == nullptr) return;
  {
    const MutexLock lock(watch_->mutex_);
    std::erase(watch_->steps_, this);
  }
  if (is_noted_) remove_note(folder_);
}

std::optional<std::uint64_t> MemoryWatch::noted_limit(const std::string& folder) {
  const Result<std::string> text = os::read_file(folder + std::string(note_name));
  if (!text || text->empty()) return std::nullopt;
  return std::strtoull(text->c_str(), nullptr, 10);
}

void MemoryWatch::remove_note(const std::string& folder) {
  std::ignore = os::remove_file(folder + std::string(note_name));
}

}  // namespace varpulis::hosting
