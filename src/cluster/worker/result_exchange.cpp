#include "cluster/worker/result_exchange.h"

namespace varpulis::cluster {

hosting::ResultFeed::Subscription ResultExchange::listen(const std::string& owner,
                                                         hosting::ResultFeed::Listener listener) {
  const MutexLock lock(mutex_);
  Feed& feed = feeds_[owner];
  if (!feed.local)
    feed.local = local_.follow(owner, {}, [&feed](const hosting::ResultsPtr& results) { feed.results.give(results); });
  return feed.results.listen(std::move(listener));
}

bool ResultExchange::has_listeners(const std::string& owner) {
  const MutexLock lock(mutex_);
  const auto found = feeds_.find(owner);
  return found != feeds_.end() && found->second.results.has_listeners();
}

void ResultExchange::receive(ResultsCall call) {
  const MutexLock lock(mutex_);
  for (RelayedResults& each : call.results)
    feeds_[each.owner].results.give(std::make_shared<const hosting::Results>(std::move(each.results)));
}

ResultExchange::Subscriber& ResultExchange::subscriber_at(const Endpoint& worker) {
  Subscriber& subscriber = subscribers_[worker.url];
  if (!subscriber.relay) {
    subscriber.relay = std::make_unique<ResultRelay>(
        local_, scheduler_, [this, &subscriber](const std::vector<RelayedResults>& results, Done<void> done) {
          send(subscriber, results, std::move(done));
        });
  }
  const MutexLock lock(subscriber.mutex);
  subscriber.endpoint = worker;
  return subscriber;
}

void ResultExchange::subscribe(const SubscribeCall& call) {
  const MutexLock lock(mutex_);
  Subscriber& subscriber = subscriber_at(call.subscriber);
  subscriber.owners = call.owners;
  subscriber.relay->follow(call.owners);
}

void ResultExchange::subscribe_soon(const Endpoint& worker, const std::string& owner) {
  if (worker == own_) return;
  const MutexLock lock(mutex_);
  subscriber_at(worker).relay->follow_soon(owner);
}

void ResultExchange::send(Subscriber& to, const std::vector<RelayedResults>& results, Done<void> done) {
  const MutexLock lock(to.mutex);
  link_.call(to.endpoint, ResultsCall{results}, [&to, done = std::move(done)](const Result<Nothing>& sent) {
    if (sent) return done({});
    // Deferred, so that a dead subscriber does not cost a connection attempt per result.
    const MutexLock failed(to.mutex);
    to.retry = [done, error = sent.error()] { done(error); };
  });
}

void ResultExchange::subscribe_at(const Endpoint& worker, const std::vector<std::string>& owners) {
  Publisher& publisher = publishers_[worker.url];
  if (publisher.token != worker.token) publisher = {.token = worker.token};
  // A publisher drops an unreachable subscriber that is missing from its snapshot.
  constexpr std::int64_t renewal_interval = 5 * ns_per_s;
  const std::int64_t now = scheduler_.now();
  const bool is_due =
      publisher.owners != owners || (!owners.empty() && now - publisher.confirmed_at > renewal_interval);
  if (publisher.is_pending || !is_due) return;
  publisher.waits_since = publisher.waits_since.value_or(now);
  publisher.is_pending = true;
  link_.call(worker, SubscribeCall{.subscriber = own_, .owners = owners},
             [this, &publisher, token = worker.token, owners](const Result<Nothing>& subscribed) {
               const MutexLock lock(mutex_);
               if (publisher.token != token) return;
               publisher.is_pending = false;
               publisher.owners = subscribed ? std::optional(owners) : std::nullopt;
               if (!subscribed) return;
               publisher.confirmed_at = scheduler_.now();
               publisher.waits_since.reset();
             });
}

void ResultExchange::reconcile(const PeerWorkers& workers) {
  const MutexLock lock(mutex_);
  std::vector<std::string> owners;
  for (auto& [owner, feed] : feeds_) {
    if (feed.results.has_listeners()) owners.push_back(owner);
    else feed.local.reset();
  }
  std::int64_t longest = 0;
  for (const auto& [id, worker] : workers) {
    if (worker.endpoint.url.empty() || worker.endpoint.url == own_.url) continue;
    std::optional<std::int64_t>& since = publishers_[worker.endpoint.url].waits_since;
    if (worker.is_silent || worker.is_legacy) since.reset();
    else subscribe_at(worker.endpoint, owners);
    if (since) longest = std::max(longest, scheduler_.now() - *since);
  }
  longest_wait_ = longest;
  for (auto& [url, subscriber] : subscribers_) {
    MutexLock inner(subscriber.mutex);
    const std::function<void()> retry = std::exchange(subscriber.retry, nullptr);
    const Endpoint endpoint = subscriber.endpoint;
    inner.unlock();
    const auto is_subscriber = [&endpoint](const auto& each) { return each.second.endpoint == endpoint; };
    if (retry && std::ranges::none_of(workers, is_subscriber)) subscriber.owners.clear();
    subscriber.relay->follow(subscriber.owners);
    if (retry) retry();
  }
}

}  // namespace varpulis::cluster
