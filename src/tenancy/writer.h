#pragma once
// The thread that changes a directory.
#include <condition_variable>
#include <deque>
#include <functional>
#include <thread>

#include "base/mutex.h"
#include "tenancy/store.h"

namespace varpulis::tenancy {

/// Decides commands in the order of their arrival, and writes all that wait in one transaction. Any thread.
class Writer {
 public:
  static constexpr std::size_t waiting_max = 100'000, transaction_commands_max = 1000;
  using Done = std::function<void(Result<void>)>;
  using Show = std::function<void(const std::vector<Change>& changes)>;

  /// `written` has what `store` has, and outlives the writer. Only `show` changes it: it gets the changes of each
  /// command once they are written, before the answer.
  Writer(std::unique_ptr<Store> store, const Contents& written, Show show);
  /// After all that waits.
  ~Writer();
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  void add(Command command, Done done);
  /// Waits until all commands are answered. Gives how many there have been.
  std::uint64_t drain();
  [[nodiscard]] bool is_here() const { return std::this_thread::get_id() == thread_.get_id(); }

 private:
  struct Waiting {
    Command command;
    Done done;
  };
  void run();
  void write(const std::vector<Waiting>& commands);

  // Of its thread.
  const std::unique_ptr<Store> store_;
  const Show show_;
  const Contents& written_;
  Contents decided_;  // the same with the transaction that is being made

  Mutex mutex_;
  std::condition_variable came_, answered_;
  std::deque<Waiting> waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t added_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t done_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool ends_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace varpulis::tenancy
