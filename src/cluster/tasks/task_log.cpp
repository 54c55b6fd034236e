#include "cluster/tasks/task_log.h"

namespace varpulis::cluster {

void TaskLog::reset(std::string snapshot) {
  requests_.clear();
  file_ = os::File();
  memory_bytes_ = file_bytes_ = replay_cost_ = 0;
  std::string().swap(snapshot_.bytes);  // an assignment might keep its capacity
  snapshot_ = store(std::move(snapshot));
}

void TaskLog::append(std::string request, std::size_t reply_bytes) {
  // A checkpoint request is short, but expensive to replay.
  replay_cost_ += sizeof(Entry) + request.size() + reply_bytes;
  requests_.push_back(store(std::move(request)));
}

TaskLog::Entry TaskLog::store(std::string bytes) {
  const std::size_t size = bytes.size();
  if (memory_bytes_ + size > options_.memory_bytes_max && !options_.spill_directory.empty()) {
    const std::error_code error = spill(bytes);
    if (!error) return {.size = size, .offset = std::exchange(file_bytes_, file_bytes_ + size)};
    if (!std::exchange(has_warned_, true))
      warn_(fmt::format(
          "cannot spill a task log to {}: {}; it stays in memory. Hint: check the free space of --state-dir",
          options_.spill_directory, error.message()));
  }
  memory_bytes_ += size;
  return {.size = size, .bytes = std::move(bytes)};
}

std::error_code TaskLog::spill(std::string_view bytes) {
  if (!file_.is_open()) {
    auto [file, error] = os::File::temporary(options_.spill_directory);
    if (error) return error;
    file_ = std::move(file);
  }
  return file_.write_at(file_bytes_, bytes);
}

Result<std::string> TaskLog::read(const Entry& entry) const {
  if (entry.bytes.size() == entry.size) return entry.bytes;
  std::string bytes(entry.size, '\0');
  const auto [count, error] = file_.read_at(entry.offset, bytes);
  if (count == entry.size) return bytes;
  return os::file_error("read a task log in", options_.spill_directory,
                        error ? error : std::make_error_code(std::errc::io_error));
}

}  // namespace varpulis::cluster
