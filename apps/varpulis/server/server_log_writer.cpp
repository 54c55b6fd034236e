#include "apps/varpulis/server/server_log_writer.h"

namespace varpulis::app {

LogWriter::LogWriter(Output& output, std::function<void(std::uint64_t lines)> missed)
    : output_(output), missed_(std::move(missed)), thread_([this] { work(); }) {}

LogWriter::~LogWriter() {
  {
    const MutexLock lock(mutex_);
    ends_ = true;
  }
  came_.notify_one();
  thread_.join();
}

void LogWriter::add(std::string_view line) {
  {
    const MutexLock lock(mutex_);
    if (waiting_.size() + line.size() > waiting_bytes_max) {
      ++left_out_;
      return;
    }
    waiting_ += line;
  }
  came_.notify_one();
}

void LogWriter::flush() {
  MutexLock lock(mutex_);
  written_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return waiting_.empty() && !is_writing_; });
}

void LogWriter::work() {
  MutexLock lock(mutex_);
  while (true) {
    came_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return !waiting_.empty() || ends_; });
    if (waiting_.empty()) return;
    const std::string text = std::exchange(waiting_, {});
    const std::uint64_t left_out = std::exchange(left_out_, 0);
    is_writing_ = true;
    lock.unlock();
    output_.write(text);
    output_.flush();
    if (left_out > 0) missed_(left_out);
    lock.lock();
    is_writing_ = false;
    written_.notify_all();
  }
}

}  // namespace varpulis::app
