#pragma once
// The one thread on which all network connections of the process live.
#include <functional>
#include <memory>

namespace boost::asio {
class io_context;
}

namespace varpulis::net {

/// The thread starts with the first use and ends with the Loop, which outlives all that use it.
class Loop {
 public:
  Loop();
  ~Loop();
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  /// Any thread: `work` is run on the network thread, after what was posted before. It must not block.
  void post(std::function<void()> work);
  /// `is_lent` false: there is no thread to lend, and it must return at once.
  using Borrower = std::function<void(bool is_lent)>;
  /// Likewise for work that is mostly brief, and cannot be sure of it. Meanwhile its thread is not the network thread, and
  /// after some milliseconds another one is.
  void lend(Borrower borrower);
  /// Whether the caller runs on the network thread.
  [[nodiscard]] bool is_here() const;
  /// For files that include Asio.
  [[nodiscard]] boost::asio::io_context& context();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace varpulis::net
