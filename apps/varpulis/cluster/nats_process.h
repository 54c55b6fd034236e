#pragma once
// The nats-server of a coordinator: it ends with the coordinator, however that does, and is started again when it ends first.
#include "apps/varpulis/cluster/engine_process.h"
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

  /// Starts it, if it does not run and the last attempt is long enough ago. Gives why it has ended; empty: it has not.
  [[nodiscard]] std::string look_after() { return process_.look_after(); }
  /// Without the checkpoints.
  [[nodiscard]] const cluster::StorageAccess& access() const { return access_; }
  /// 0: it does not run.
  [[nodiscard]] pid_t pid() const { return process_.pid(); }
  [[nodiscard]] std::uint64_t restarts() const { return process_.restarts(); }

 private:
  NatsProcess(Clock& clock, Options options);

  [[nodiscard]] std::string path_of(std::string_view name) const { return fmt::format("{}/{}", options_.folder, name); }
  [[nodiscard]] Result<void> find_certificates();
  [[nodiscard]] std::string settings() const;
  [[nodiscard]] std::string last_words() const;

  Options options_;
  cluster::StorageAccess access_;
  EngineProcess process_;
};

}  // namespace varpulis::app
