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
  };
  /// `serve` is called at the other end, unless the request is lost; `done` once, and never before this returns.
  template <typename T>
  void ask(const Request& request, std::function<void(cluster::Done<T>)> serve, cluster::Done<T> done) {
    const auto waiting = std::make_shared<cluster::Done<T>>(std::move(done));
    const auto finish = [waiting](Result<T> answer) {
      if (*waiting) std::exchange(*waiting, nullptr)(std::move(answer));
    };
    const auto reply = [this, request, finish](Result<T> answer) {
      carry(*request.to, request.from, [finish, answer = std::move(answer)] { finish(answer); });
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
  void mend_all();

 private:
  void send(const Request& request, std::function<void()> arrive, const std::function<void()>& give_up);
  void carry(Process& from, Process& to, std::function<void()> arrive);
  [[nodiscard]] bool is_disturbed(const Process& process) const;

  World& world_;
  std::multiset<std::pair<std::string, std::string>> cuts_;
  std::map<std::string, std::int64_t> disturbed_until_;
};

}  // namespace varpulis::sim
