#pragma once
// Lines of a log on their way to a terminal, a pipe or a file.
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <thread>

#include "apps/varpulis/cli/session.h"
#include "base/mutex.h"

namespace varpulis::app {

/// Writes on a thread of its own, so that no request waits for a slow reader of the log. What finds no room is counted.
class LogWriter {
 public:
  static constexpr std::size_t waiting_bytes_max = std::size_t{4} << 20U;

  /// `output` outlives it, and has no other writer before flush(). `missed` is told how many lines were left out, once
  /// there is room again.
  LogWriter(Output& output, std::function<void(std::uint64_t lines)> missed);
  /// After what waits is written.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  /// With its line end. Any thread.
  void add(std::string_view line);
  /// Returns once all that was added is written.
  void flush();

 private:
  void work();

  Output& output_;
  const std::function<void(std::uint64_t)> missed_;
  Mutex mutex_;
  std::condition_variable came_, written_;
  std::string waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t left_out_ VARPULIS_GUARDED_BY(mutex_) = 0;  // lines
  bool is_writing_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool ends_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace varpulis::app
