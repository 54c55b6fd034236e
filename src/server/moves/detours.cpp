#include "server/moves/detours.h"

#include <thread>

#include "net/post_and_wait.h"

namespace varpulis::server {
namespace {

constexpr std::size_t forwarded_bytes_max = std::size_t{512} << 10U;  // of one message, unless one request is larger

/// Counts itself. No lock: the answer to one request may hand over the next on the same thread.
class Passage {
 public:
  explicit Passage(std::atomic<std::size_t>& count) : count_(count) { ++count_; }
  ~Passage() { --count_; }
  Passage(const Passage&) = delete;
  Passage& operator=(const Passage&) = delete;

 private:
  std::atomic<std::size_t>& count_;
};

/// For a request that has gone to the other server and has no answer from its pipeline.
Error not_forwarded(const tenancy::Move& move, const Error& cause) {
  const std::string_view fate = cause.code() == ErrorCode::io
                                    ? "the events were not acknowledged (resending them without their original "
                                      "Idempotency-Key may duplicate them)"
                                    : "the events were not accepted";
  return {cause.code() == ErrorCode::limit_exceeded ? ErrorCode::limit_exceeded : ErrorCode::unavailable,
          fmt::format("{} has moved to {}, and {}: {}", move.program.name, move.target, fate, cause.message())};
}

}  // namespace

Detours::~Detours() {
  // Behind an answer that the network thread is giving, and then behind the ends of the peers.
  net::post_and_wait(network_.loop, [this] {
    const MutexLock lock(mutex_);
    detours_.clear();
  });
  net::post_and_wait(network_.loop, [] {});
}

void Detours::take(const std::string& id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
                   Done done, const hosting::Lend& lend) {
  const Passage passage(passing_);
  if (count_ > 0 && enqueue(id, [&] { return ForwardedRequest::of(events, keys); }, done, false)) return;
  worker_.take(id, events, keys, std::move(done), lend);
}

void Detours::take_forwarded(const std::string& id, ForwardedRequest request, Done done) {
  const Passage passage(passing_);
  if (count_ > 0 && enqueue(id, [&] { return std::move(request); }, done, true)) return;
  worker_.take(id, request.event_views(), request.keys(), std::move(done), nullptr);
}

bool Detours::enqueue(const std::string& id, const std::function<ForwardedRequest()>& request, Done& done,
                      bool is_forwarded) {
  MutexLock lock(mutex_);
  const auto found = detours_.find(id);
  if (found == detours_.end() || (is_forwarded && found->second.way == Way::ending)) return false;
  Detour& detour = found->second;
  if (detour.bytes >= waiting_bytes_max) {
    lock.unlock();
    done(Error(ErrorCode::limit_exceeded,
               "the queue of events to forward to the target server is full. Hint: retry with backoff"));
    return true;
  }
  detour.waiting.push_back({.request = request(), .done = std::move(done), .since = network_.clock.now()});
  detour.bytes += detour.waiting.back().request.size();
  const bool may_go = !detour.is_busy && detour.way != Way::held;
  lock.unlock();
  if (may_go) pass_on(id);
  return true;
}

bool Detours::has(std::string_view id) const {
  if (count_ == 0) return false;
  const MutexLock lock(mutex_);
  return detours_.contains(id);
}

void Detours::hold(const std::string& id) {
  {
    const MutexLock lock(mutex_);
    detours_[id].way = Way::held;
    count_ = detours_.size();
  }
  while (passing_ > 0) std::this_thread::yield();
}

void Detours::forward(const MovePtr& move) {
  {
    const MutexLock lock(mutex_);
    Detour& detour = detours_[move->program.id];
    detour.way = Way::forwarded;
    detour.move = move;
    count_ = detours_.size();
  }
  pass_on(move->program.id);
}

void Detours::end(const std::string& id) {
  {
    const MutexLock lock(mutex_);
    const auto found = detours_.find(id);
    if (found == detours_.end()) return;
    found->second.way = Way::ending;
  }
  pass_on(id);
}

void Detours::pass_on(const std::string& id) {
  const Passage passage(passing_);
  for (MutexLock lock(mutex_);;) {
    const auto found = detours_.find(id);
    if (found == detours_.end() || found->second.is_busy || found->second.way == Way::held) return;
    Detour& detour = found->second;
    if (detour.waiting.empty()) {
      if (detour.way == Way::ending) detours_.erase(found);
      count_ = detours_.size();
      return;
    }
    const auto sent = std::make_shared<std::vector<Waiting>>();
    for (std::size_t bytes = 0; !detour.waiting.empty(); detour.waiting.pop_front()) {
      const std::size_t size = detour.waiting.front().request.size();
      if (bytes += size; bytes > forwarded_bytes_max && !sent->empty()) break;
      detour.bytes -= size;
      sent->push_back(std::move(detour.waiting.front()));
    }
    detour.is_busy = true;
    const bool is_here = detour.way == Way::ending;
    const Result<void> is_sent = is_here ? Result<void>() : send(id, detour, sent);
    if (!is_here && is_sent) return;
    lock.unlock();
    for (Waiting& each : *sent) {
      if (is_here) worker_.take(id, each.request.event_views(), each.request.keys(), std::move(each.done), nullptr);
      else each.done(is_sent.error());
    }
    lock.lock();
    detour.is_busy = false;
  }
}

Result<void> Detours::send(const std::string& id, Detour& detour, const std::shared_ptr<std::vector<Waiting>>& sent) {
  if (detour.peer_move != detour.move->id) {
    VARPULIS_TRY(detour.peer, Peer::open(network_, *detour.move));
    detour.peer_move = detour.move->id;
  }
  std::string message;
  for (Waiting& each : *sent) {
    // A message that meets a closed connection is sent a second time.
    if (each.request.key.empty())
      each.request.key = fmt::format("{}forwarded {} {}", live::RequestKeys::internal_prefix, run_, ++keys_made_);
    append_request(message, std::exchange(each.request, {}));
  }
  const auto answer = [this, id, sent, move = detour.move](const Result<std::string>& body) {
    auto answers = body ? answers_of(*body) : body.error();
    if (body && (!answers || answers->size() != sent->size()))
      answers = Error(ErrorCode::io,
                      "invalid response from the target server. Hint: check that its URL is that of a Varpulis server");
    for (std::size_t i = 0; i < sent->size(); ++i)
      (*sent)[i].done(answers ? std::move((*answers)[i]) : not_forwarded(*move, answers.error()));
    finish(id);
  };
  detour.peer->send(fmt::format("{}/events", arrivals_path), message, answer);
  return {};
}

void Detours::finish(const std::string& id) {
  {
    const MutexLock lock(mutex_);
    const auto found = detours_.find(id);
    if (found == detours_.end()) return;
    found->second.is_busy = false;
  }
  pass_on(id);
}

void Detours::look_after() {
  if (count_ == 0) return;
  std::vector<Done> refused;
  {
    const std::int64_t oldest = network_.ends_soon ? INT64_MAX : network_.clock.now() - hold_max;
    const MutexLock lock(mutex_);
    for (auto& [id, detour] : detours_) {
      for (; !detour.waiting.empty() && detour.waiting.front().since < oldest; detour.waiting.pop_front()) {
        detour.bytes -= detour.waiting.front().request.size();
        refused.push_back(std::move(detour.waiting.front().done));
      }
    }
  }
  for (const Done& done : refused) {
    done(Error(ErrorCode::unavailable,
               "the events were not accepted: the pipeline is moving to a server that is not ready yet. Hint: retry, "
               "or check `varpulis moves`"));
  }
}

}  // namespace varpulis::server
