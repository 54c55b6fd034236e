#pragma once
// Requests between machines. They take time, overtake each other, and get lost on either way.
#include <set>

#include "sim/process.h"

namespace varpulis::sim {

class Network {
 public:
  static constexpr std::int64_t default_timeout = 10 * ns_per_s;

  explicit Network(World& world) : world_(world) {}

  struct Request {
    Process& from;
    Process* to = nullptr;  // null: no process listens at that address
    Edge edge = Edge::network;
    std::int64_t patience = default_timeout;
    ErrorCode silence = ErrorCode::io;  // of the error without an answer
    std::size_t bytes = 0;              // matters only on a slow link
  };
  /// `serve` is called at the other end, unless the request is lost; `done` once, and never before this returns.
  template <typename T>
  void ask(const Request& request, std::function<void(cluster::Done<T>)> serve, cluster::Done<T> done) {
    const auto waiting = std::make_shared<cluster::Done<T>>(std::move(done));
    const auto finish = [waiting](Result<T> answer) {
      if (*waiting) std::exchange(*waiting, nullptr)(std::move(answer));
    };
    const auto reply = [this, request, finish](Result<T> answer) {
      carry(*request.to, request.from, 0, [finish, answer = std::move(answer)] { finish(answer); });
    };
    send(
        request, [serve = std::move(serve), reply] { serve(reply); },
        [finish, code = request.silence] { finish(Error(code, "there was no answer")); });
  }

  /// Nothing gets from the first machine to the second, until as many calls of mend().
  void cut(const std::string& from, const std::string& to) { cuts_.emplace(from, to); }
  void mend(const std::string& from, const std::string& to);
  [[nodiscard]] bool is_cut(const std::string& from, const std::string& to) const { return cuts_.contains({from, to}); }
  /// Until that true time, messages from and to the machine may take seconds, and some get lost.
  void disturb(const std::string& machine, std::int64_t end) { disturbed_until_[machine] = end; }
  /// Until that true time, the machine's requests travel at this rate.
  void slow_down(const std::string& machine, std::int64_t bytes_per_s, std::int64_t end) {
    slow_links_[machine] = {.bytes_per_s = bytes_per_s, .end = end};
  }
  void mend_all();

 private:
  struct SlowLink {
    std::int64_t bytes_per_s = 0, end = 0;
  };

  void send(const Request& request, std::function<void()> arrive, const std::function<void()>& give_up);
  void carry(Process& from, Process& to, std::size_t bytes, std::function<void()> arrive);
  [[nodiscard]] std::int64_t sending_time(const Process& from, std::size_t bytes) const;
  [[nodiscard]] bool is_disturbed(const Process& process) const;

  World& world_;
  std::multiset<std::pair<std::string, std::string>> cuts_;
  std::map<std::string, std::int64_t> disturbed_until_;
  std::map<std::string, SlowLink> slow_links_;
};

}  // namespace varpulis::sim
