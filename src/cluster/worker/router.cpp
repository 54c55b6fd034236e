#include "cluster/worker/router.h"

#include <thread>

#include "cluster/routes/route_network.h"
#include "hosting/in_doubt.h"

namespace varpulis::cluster {

Router::Router(const CallService& local, const RoutingTable& table, Scheduler& scheduler, Endpoint own, std::string run)
    : local_(local),
      table_(table),
      scheduler_(scheduler),
      own_(std::move(own)),
      deliveries_({.scheduler = scheduler,
                   .link = *this,
                   .locate = [this](std::string_view id) { return table_.locate(id, scheduler_.date()); },
                   .heartbeat_timeout = [this] { return table_.members()->heartbeat_timeout; },
                   .sender = own_},
                  std::move(run)) {}

void Router::reconcile() {
  local_.exchange->reconcile(table_.members()->workers);
  deliveries_.look_after();
}

std::optional<hosting::Status> Router::status(std::string_view id) const {
  const std::optional<Located> located = table_.locate(id, scheduler_.date());
  if (!located || located->placement.wish == Task::Wish::rest) return std::nullopt;
  return status_of(located->placement, located->owner());
}

hosting::Shortage Router::shortage() const {
  // A full local disk does not affect the events for other workers.
  const std::optional<Failure> full = table_.members()->journal_full;
  return {.disk = full ? std::optional(full->error()) : std::nullopt, .memory = local_.worker.shortage().memory};
}

void Router::take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
                  Done<hosting::Taken> done, const hosting::Lend& lend) {
  const std::string program(id);
  // A request must not overtake those that were queued during a move.
  if (!deliveries_.has_events(program) && local_.agent.takes_events(program))
    done = take_locally(program, events, keys, std::move(done), lend);
  if (!done) return;
  const std::shared_ptr<const tenancy::Program> record = table_.directory().program(id);
  const bool is_followed = record && local_.exchange->has_listeners(record->tenant);
  deliveries_.take(program, hosting::ForwardedRequest::of(events, keys), is_followed ? record->tenant : std::string(),
                   std::move(done));
}

/// A pipeline that is being moved or reloaded rejects events before take() returns, while they can still be queued.
/// This avoids a copy of every request.
Done<hosting::Taken> Router::take_locally(const std::string& id, const std::vector<std::string_view>& events,
                                          const live::RequestKeys& keys, Done<hosting::Taken> done,
                                          const hosting::Lend& lend) {
  struct Attempt {
    Done<hosting::Taken> done;
    std::thread::id caller = std::this_thread::get_id();
    bool has_returned = false, is_rejected = false;  // used only by that thread
  };
  const auto attempt = std::make_shared<Attempt>(Attempt{.done = std::move(done)});
  const auto finish = [attempt](Result<hosting::Taken> taken) {
    const bool is_immediate = std::this_thread::get_id() == attempt->caller && !attempt->has_returned;
    if (taken || (taken.error().code() != ErrorCode::unavailable && taken.error().code() != ErrorCode::io))
      attempt->done(std::move(taken));
    else if (is_immediate) attempt->is_rejected = true;
    else attempt->done(taken.error().code() == ErrorCode::io ? hosting::in_doubt(taken.error()) : taken.error());
  };
  local_.worker.take(id, events, keys, finish, lend);
  attempt->has_returned = true;
  return attempt->is_rejected ? std::move(attempt->done) : nullptr;
}

hosting::ResultFeed::Subscription Router::follow(std::string_view owner, std::string id,
                                                 hosting::ResultFeed::Listener listener) {
  hosting::ResultFeed::Subscription subscription =
      local_.exchange->listen(std::string(owner), hosting::only_of(std::move(id), std::move(listener)));
  local_.exchange->reconcile(table_.members()->workers);
  return subscription;
}

void Router::forward(const std::string& pipeline, const RouteCall& message, Done<Nothing> done) {
  const std::optional<Located> located = table_.locate(pipeline, scheduler_.date());
  if (!located || !located->machine || located->machine->is_lost() || located->machine->endpoint.url.empty())
    return done(Error(ErrorCode::unavailable,
                      "no worker is known to run the other pipeline. Hint: check `varpulis cluster status`"));
  call(located->machine->endpoint, message, std::move(done));
}

/// A worker may be unable to reach its own advertised address.
void Router::send(const Endpoint& worker, std::string_view name, std::string bytes, Done<std::string> done) {
  if (worker == own_ && local_.serve(name, bytes, done)) return;
  local_.agent.link().send(worker, name, std::move(bytes), std::move(done));
}

}  // namespace varpulis::cluster
