#include "cluster/election/election.h"

namespace varpulis::cluster {
namespace {

/// Of the duration: between two writes; and by which the leader stops sooner than the others begin, since clocks differ.
constexpr std::int64_t renewal_share = 10, margin_share = 5;
/// The lease of a holder that refuses connections ends after two missed renewals. A closed port alone proves nothing:
/// a new leader reopens its ports, and a firewall may reject one peer.
constexpr std::int64_t closed_share = 4;
constexpr std::int64_t lease_retry_pause = 100 * ns_per_ms;

}  // namespace

Election::Election(Lease& lease, Scheduler& scheduler, Options options)
    : lease_(lease),
      scheduler_(scheduler),
      options_(std::move(options)),
      woken_(scheduler.signal()),
      ended_(scheduler.signal()) {}

void Election::start() {
  has_started_ = true;
  scheduler_.spawn([this] { keep_standing(); });
}

void Election::stop() {
  if (ends_.exchange(true) || !has_started_) return;
  woken_->raise();
  while (!ended_->wait(ns_per_hour)) {}
}

void Election::resign() {
  {
    const MutexLock lock(mutex_);
    leads_until_ = INT64_MIN;
    abstains_until_ = scheduler_.now() + options_.duration / 2;
  }
  resigns_ = true;
  woken_->raise();
}

std::uint64_t Election::tenure() const {
  const MutexLock lock(mutex_);
  return scheduler_.now() < leads_until_ ? tenures_ : 0;
}

Election::Standing Election::standing() const {
  const MutexLock lock(mutex_);
  Standing standing{.leader = seen_, .trouble = trouble_};
  const std::int64_t duration = is_holder_closed_ ? seen_.duration / closed_share : seen_.duration;
  if (seen_.holder.empty() || scheduler_.now() - seen_since_ >= duration)
    standing.leader = {.transitions = seen_.transitions};
  return standing;
}

void Election::keep_standing() {
  while (!ends_) {
    if (resigns_.exchange(false)) release();
    const Result<void> stood = stand();
    {
      const MutexLock lock(mutex_);
      trouble_ = stood ? std::string() : stood.error().message();
    }
    const std::int64_t interval = options_.duration / renewal_share;
    woken_->wait(stood ? interval : std::min(interval, lease_retry_pause));
  }
  release();
  ended_->raise();
}

void Election::note(Lease::Record record) {
  const bool is_closed = !is_own(record) && options_.is_closed && options_.is_closed(record.url);
  const MutexLock lock(mutex_);
  is_holder_closed_ = is_closed;
  if (record.version != seen_.version) seen_since_ = scheduler_.now();
  if (!is_own(record)) leads_until_ = INT64_MIN;
  seen_ = std::move(record);
}

Result<void> Election::stand() {
  VARPULIS_TRY(Lease::Record record, lease_.read());
  note(record);
  return is_own(record) || standing().leader.holder.empty() ? claim(std::move(record)) : Result<void>();
}

Result<void> Election::claim(Lease::Record record) {
  const std::int64_t begun = scheduler_.now();
  {
    const MutexLock lock(mutex_);
    if (begun < abstains_until_) return {};
    if (!is_own(record)) vacancy_ = record.holder.empty() ? 0 : begun - seen_since_;
  }
  record = {.holder = options_.name,
            .url = options_.url,
            .duration = options_.duration,
            .transitions = record.transitions + (is_own(record) ? 0 : 1),
            .version = record.version};
  VARPULIS_TRY(std::optional<std::string> version, lease_.write(record));
  if (!version) return {};
  record.version = std::move(*version);
  note(std::move(record));
  const MutexLock lock(mutex_);
  if (begun < abstains_until_) return {};
  if (scheduler_.now() >= leads_until_) ++tenures_;
  leads_until_ = begun + options_.duration - options_.duration / margin_share;
  return {};
}

/// If it fails, the others wait until the lease has run out.
void Election::release() {
  {
    const MutexLock lock(mutex_);
    leads_until_ = INT64_MIN;
    if (!is_own(seen_)) return;
  }
  const Result<Lease::Record> record = lease_.read();
  if (!record || !is_own(*record)) return;
  static_cast<void>(
      lease_.write({.duration = options_.duration, .transitions = record->transitions, .version = record->version}));
}

}  // namespace varpulis::cluster
