#pragma once
// The nats-server of a coordinator: it ends with the coordinator, however that does, and is started again when it ends first.
#include <sys/types.h>

#include "base/clock.h"
#include "cluster/protocol.h"

namespace varpulis::app {

/// On the main thread: the kernel ends the child when the thread ends that has started it.
class NatsProcess {
 public:
  struct Options {
    std::string program;  // empty: that of the package, or the one beside this program
    std::string folder;   // for its data, settings, keys and log
    std::string bind;
    std::uint16_t port = 0;
  };
  /// Writes its settings, and its certificates unless it has some. `clock` outlives it.
  [[nodiscard]] static Result<std::unique_ptr<NatsProcess>> open(Clock& clock, Options options);
  /// Lets it end in good order, and waits for that.
  ~NatsProcess();
  NatsProcess(const NatsProcess&) = delete;
  NatsProcess& operator=(const NatsProcess&) = delete;

  /// Starts it, if it does not run and the last attempt is long enough ago. Gives why it has ended; empty: it has not.
  [[nodiscard]] std::string look_after();
  /// Without the checkpoints.
  [[nodiscard]] const cluster::StorageAccess& access() const { return access_; }
  /// 0: it does not run.
  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] std::uint64_t restarts() const { return starts_ - std::min<std::uint64_t>(starts_, 1); }

 private:
  NatsProcess(Clock& clock, Options options) : clock_(clock), options_(std::move(options)) {}

  [[nodiscard]] std::string path_of(std::string_view name) const { return fmt::format("{}/{}", options_.folder, name); }
  [[nodiscard]] Result<void> find_certificates();
  [[nodiscard]] std::string settings() const;
  [[nodiscard]] std::string start();
  [[nodiscard]] std::string last_words() const;

  Clock& clock_;
  Options options_;
  cluster::StorageAccess access_;
  pid_t pid_ = 0;
  std::uint64_t starts_ = 0;
  std::int64_t started_at_ = 0, next_start_ = INT64_MIN, pause_ = 0;
};

}  // namespace varpulis::app
