#pragma once
// The way of events from a coordinator or a worker to a program, wherever that runs now.
#include <deque>
#include <map>

#include "cluster/calls.h"
#include "cluster/coordinator/coordinator.h"
#include "cluster/link.h"

namespace varpulis::cluster {

/// Requests keep their order. Each has a key, so that it can be sent again when the program has moved or its machine has
/// died, and counts once. Any thread.
class Deliveries {
 public:
  static constexpr std::size_t waiting_bytes_max = std::size_t{64} << 20U;  // of one program

  /// How the sender finds and reaches pipelines.
  struct Parts {
    Scheduler& scheduler;
    Link& link;
    std::function<std::optional<Located>(std::string_view program)> locate;
    std::function<std::int64_t()> heartbeat_timeout;
    std::optional<Endpoint> sender = {};  // as in TakeCall
  };
  /// The parts or the coordinator outlive it, and it outlives the answers of the link.
  /// `run`: a word that no other start of a process has had.
  Deliveries(Coordinator& coordinator, std::string run);
  Deliveries(Parts parts, std::string run) : parts_(std::move(parts)), run_(std::move(run)) {}

  /// As hosting::Worker::take(). `followed`: as in TakeCall.
  void take(const std::string& program, hosting::ForwardedRequest request, std::string followed,
            Done<hosting::Taken> done);
  [[nodiscard]] bool has_events(const std::string& program);
  [[nodiscard]] bool is_empty();
  /// After each round of the coordinator: sends again, and refuses what has waited too long.
  void look_after();
  /// Refuses all, from now on.
  void close();

 private:
  struct Waiting {
    hosting::ForwardedRequest request;
    std::string delivery;  // as in TakeCall
    Done<hosting::Taken> done;
    std::int64_t since = 0;
    bool may_be_taken = false;  // it was sent, and no answer has said that it was not
  };
  struct Queue {
    std::deque<Waiting> waiting;
    std::size_t bytes = 0;                   // of these
    std::size_t sent = 0;                    // the first ones
    std::uint64_t call = 0, generation = 0;  // that has them; under which they were sent
    std::uint64_t path = 0;                  // the version of the path that they took
    std::string followed;
    std::optional<Error> refusal;  // of the last call: the next one waits for look_after()
  };
  using Answers = std::vector<std::pair<Done<hosting::Taken>, Result<hosting::Taken>>>;

  void pass_on(const std::string& program);
  void take_answer(const std::string& program, std::uint64_t call, Result<TakeCall::Answer> answer);
  /// Those that came before `moment`, unless they are on their way.
  static void refuse(Queue& queue, std::int64_t moment, const Error& cause, Answers& answers);

  const Parts parts_;
  const std::string run_;
  Mutex mutex_;
  std::map<std::string, Queue> queues_ VARPULIS_GUARDED_BY(mutex_);  // by program
  std::uint64_t numbers_ VARPULIS_GUARDED_BY(mutex_) = 0;            // of keys and calls
  bool is_closed_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::cluster
