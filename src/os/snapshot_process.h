#pragma once
#include "os/process.h"

namespace varpulis::os {

/// Runs work in a copy-on-write copy of this process. The copy has no other threads and no open files, so the work may
/// allocate memory, but must not take a lock. It is killed when this object or the thread that began it ends.
class SnapshotProcess {
 public:
  using Write = std::function<void(std::string_view bytes)>;
  /// receive() gets what it writes, and returns its result.
  using Work = std::function<Result<std::string>(const Write& write)>;
  struct Receiver {
    Write write;
    /// Called many times a second, with an upper bound of the memory copied so far. An error kills the copy.
    std::function<Result<void>(std::uint64_t copied_bytes)> check;
    int silence_seconds_max = 30;
  };

  /// After any error, such as `unsupported` on a system without such copies, do the work in this process.
  [[nodiscard]] static Result<SnapshotProcess> begin(const Work& work);
  /// Sends a message to the work, which must read it before it writes. Any thread; errors as for receive().
  [[nodiscard]] Result<void> send(std::string_view message, const Receiver& receiver);
  /// In the work: waits for the next message.
  [[nodiscard]] static Result<std::string> read_message();
  /// Waits for the end of the copy, on any thread. `unavailable`: it was killed, or was silent for too long.
  [[nodiscard]] Result<std::string> receive(const Receiver& receiver);
  /// As Receiver::check gets them.
  [[nodiscard]] std::uint64_t copied_bytes() const { return copied_bytes_(); }

  // For work without output or result.
  /// None: still running. `unavailable`: the copy was killed, for example because memory ran out.
  [[nodiscard]] std::optional<Result<void>> result();
  [[nodiscard]] Result<void> wait();

 private:
  SnapshotProcess() = default;

  Process process_;
  File output_;
  File result_;  // a socket: messages go in, and the result or the error follows the end of the output
  std::function<std::uint64_t()> copied_bytes_;
};

}  // namespace varpulis::os
