#include "connect/token_refresher.h"

#include <algorithm>

#include "base/hinted_message.h"
#include "connect/loaded_connector.h"
#include "net/backoff.h"

namespace varpulis::connect {
namespace {

constexpr std::chrono::milliseconds token_pause_min{1'000}, token_retry_max{10'000};
/// Issuers limit and bill requests, and a new token does not help if the settings are wrong.
constexpr std::chrono::milliseconds token_replacement_pause_max{300'000};
constexpr std::size_t token_notes_max = 16;

}  // namespace

TokenRefresher::TokenRefresher(TokenIssuer issuer)
    : issuer_(std::move(issuer)),
      table_{.from = this,
             .subscribe = [](void* from, void* to,
                             varpulis_take_token take) { static_cast<TokenRefresher*>(from)->subscribe({to, take}); },
             .unsubscribe = [](void* from, void* to) { static_cast<TokenRefresher*>(from)->unsubscribe(to); },
             .reject = [](void* from) { static_cast<TokenRefresher*>(from)->reject(); },
             .rejection_hint = part_text(issuer_.rejection_hint)},
      failure_(fmt::format("still waiting for {}. Hint: check that this host can reach its issuer", issuer_.name)) {
  extensions_.reserve(issuer_.extensions.size());
  for (const auto& [name, value] : issuer_.extensions)
    extensions_.push_back({.name = part_text(name), .value = part_text(value)});
}

TokenRefresher::~TokenRefresher() {
  {
    const MutexLock lock(mutex_);
    is_stopped_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

Result<void> TokenRefresher::wait_for_token() {
  MutexLock lock(mutex_);
  start();
  changed_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return has_attempted_; });
  if (token_.value.empty()) return Error(ErrorCode::unavailable, failure_);
  return {};
}

std::vector<std::string> TokenRefresher::take_notes() {
  const MutexLock lock(mutex_);
  return std::exchange(notes_, {});
}

void TokenRefresher::start() {
  if (!thread_.joinable()) thread_ = std::thread([this] { work(); });
}

void TokenRefresher::subscribe(Subscriber subscriber) {
  const MutexLock lock(mutex_);
  subscribers_.push_back(subscriber);
  send(subscriber);
  start();
}

void TokenRefresher::unsubscribe(const void* to) {
  const MutexLock lock(mutex_);
  std::erase_if(subscribers_, [to](const Subscriber& each) { return each.to == to; });
}

void TokenRefresher::reject() {
  const MutexLock lock(mutex_);
  is_rejected_ = true;
}

void TokenRefresher::work() {
  using std::chrono::steady_clock;
  const std::function<bool()> is_cancelled = [this] {
    const MutexLock lock(mutex_);
    return is_stopped_;
  };
  net::Backoff retries(token_pause_min, token_retry_max);
  std::chrono::milliseconds replacement_pause = token_pause_min;
  while (!is_cancelled()) {
    Result<BearerToken> outcome = issuer_.issue(is_cancelled);
    const bool is_issued = outcome.ok();
    const steady_clock::time_point attempted = steady_clock::now();
    MutexLock lock(mutex_);
    publish(std::move(outcome));
    const auto sleep = [&](std::chrono::milliseconds time) VARPULIS_REQUIRES(mutex_) {
      changed_.wait_for(lock, time, [this]() VARPULIS_REQUIRES(mutex_) { return is_stopped_; });
    };
    if (!is_issued) {
      sleep(retries.next());
      continue;
    }
    retries = net::Backoff(token_pause_min, token_retry_max);
    // In short steps, because tokens expire by the system clock, which also advances while the host is suspended.
    for (bool is_due = false; !is_due && !is_stopped_;) {
      sleep(token_pause_min);
      is_due = std::chrono::system_clock::now() >= token_.renew_at ||
               (is_rejected_ && steady_clock::now() >= attempted + replacement_pause);
    }
    replacement_pause = is_rejected_ ? std::min(2 * replacement_pause, token_replacement_pause_max) : token_pause_min;
  }
}

void TokenRefresher::publish(Result<BearerToken> outcome) {
  const std::string failure =
      outcome ? std::string() : fmt::format("cannot obtain {}: {}", issuer_.name, outcome.error().message());
  // Without a first token, the source or sink reports the failure itself.
  if (failure != failure_ && !token_.value.empty()) {
    if (notes_.size() == token_notes_max) notes_.erase(notes_.begin());
    notes_.push_back(outcome ? fmt::format("obtained {} again", issuer_.name)
                             : before_hint(failure, "; retrying, and using the previous token meanwhile"));
  }
  failure_ = failure;
  if (outcome) {
    token_ = std::move(*outcome);
    is_rejected_ = false;
  }
  has_attempted_ = true;
  for (const Subscriber& each : subscribers_) send(each);
  changed_.notify_all();
}

void TokenRefresher::send(Subscriber subscriber) const {
  const varpulis_token token = {
      .value = part_text(token_.value.reveal()),
      .expires_ms = std::chrono::duration_cast<std::chrono::milliseconds>(token_.expires_at.time_since_epoch()).count(),
      .extensions = {.settings = extensions_.data(), .count = extensions_.size()},
      .failure = part_text(failure_)};
  subscriber.take(subscriber.to, &token);
}

}  // namespace varpulis::connect
