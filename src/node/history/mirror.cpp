#include "node/history/mirror.h"

#include <fmt/format.h>

#include "base/hinted_message.h"
#include "node/directory.h"
#include "node/random.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t mirror_interval = ns_per_s;
constexpr std::string_view lacks_copy =
    "etcd no longer retains the missing entries; waiting for a full copy from another coordinator. Hint: check that "
    "another coordinator is running";

}  // namespace

Mirror::Mirror(cluster::KeyValues& keys, cluster::Scheduler& scheduler, cluster::Replica& replica, Subject subject,
               const MirrorOptions& options)
    : scheduler_(scheduler),
      replica_(replica),
      subject_(std::move(subject)),
      options_(options),
      name_(random_digits(8)),
      log_(keys, scheduler, subject_.name),
      woken_(scheduler.signal()) {}

void Mirror::start() {
  follower_.start([this] { keep_following(); });
  giver_.start([this] { keep_giving(); });
}

void Mirror::stop() {
  follower_.stop();
  giver_.stop();
  wake();
}

std::string Mirror::trouble() const {
  const MutexLock lock(mutex_);
  return trouble_.empty() ? "" : fmt::format("the local replica of {} is out of date: {}", subject_.title, trouble_);
}

void Mirror::set_trouble(std::string trouble) {
  const MutexLock lock(mutex_);
  trouble_ = std::move(trouble);
}

std::string Mirror::work_folder(std::string_view purpose) const {
  return fmt::format("{}/history/{}-{}", options_.folder, subject_.name, purpose);
}

Handover Mirror::handover(BackgroundThread& thread) {
  return {log_, scheduler_, name_, [&thread](std::int64_t time) { return thread.pause(time); }};
}

void Mirror::keep_following() {
  constexpr std::int64_t trouble_pause = 5 * ns_per_s, gathering_pause = 50 * ns_per_ms;
  for (std::string told; !follower_.is_stopped();) {
    const Result<void> turn = take_turn();
    if (follower_.is_stopped()) return;
    if (!turn) unanswered_since_.reset();
    // That etcd does not answer is told by others.
    const bool is_own_trouble = !turn && turn.error().code() != ErrorCode::unavailable;
    if (is_own_trouble) set_trouble(turn.error().message());
    if (is_own_trouble && std::exchange(told, turn.error().message()) != turn.error().message())
      options_.tell(true, trouble());
    if (turn) told.clear();
    if (follower_.pause(is_own_trouble ? trouble_pause : gathering_pause)) woken_->wait(mirror_interval);
  }
}

Result<void> Mirror::take_turn() {
  VARPULIS_TRY(const Standing standing, follow());
  set_trouble(standing.needs_copy ? std::string(lacks_copy) : std::string());
  VARPULIS_CHECK(trim(standing));
  if (standing.needs_copy) return fetch_copy();
  unanswered_since_.reset();
  return {};
}

Result<Mirror::Standing> Mirror::follow() {
  const MutexLock lock(replica_mutex_);
  VARPULIS_TRY(SharedLog::Head head, log_.head());
  busy_since_ = scheduler_.now();
  Result<Standing> standing = follow(std::move(head));
  busy_since_ = INT64_MAX;
  return standing;
}

Result<Mirror::Standing> Mirror::follow(SharedLog::Head head) {
  VARPULIS_TRY(const cluster::Replica::Holding holding, replica_.holding());
  Standing standing{.head = std::move(head), .number = holding.place.number};
  if (standing.head.revision == 0 && holding.is_empty && !leads_) return standing;
  if (standing.head.revision == 0 || holding.place.log != standing.head.log || standing.number > standing.head.number) {
    // What is left of a cluster whose etcd is gone is worth more than a log without anything.
    if (standing.head.revision == 0 ||
        (standing.head.begins_empty && !standing.head.has_records && !holding.is_empty)) {
      standing.head.begins_empty = holding.is_empty;
      standing.number = standing.head.number;
      VARPULIS_CHECK(adopt(standing.head, standing.number));
      return standing;
    }
    standing.needs_copy = !standing.head.begins_empty;
    if (standing.needs_copy) return standing;
    standing.number = 0;
    VARPULIS_CHECK(make_empty_folder(work_folder("none")));
    VARPULIS_CHECK(install(standing.head, work_folder("none")));
    VARPULIS_CHECK(replica_.apply({}, {.log = standing.head.log}));
  }
  const auto take = [&](const std::vector<std::string>& records, std::uint64_t number) -> Result<void> {
    if (follower_.is_stopped())
      return Error(ErrorCode::unavailable,
                   "this coordinator is shutting down. Hint: no action is needed; its replica catches up automatically "
                   "after the next start");
    standing.number = number;
    return replica_.apply(records, {.log = standing.head.log, .number = number});
  };
  VARPULIS_TRY(const bool is_whole, log_.read(standing.number, standing.head.number, take));
  standing.needs_copy = !is_whole;
  return standing;
}

Result<void> Mirror::adopt(SharedLog::Head& head, std::uint64_t number) {
  head.log = random_digits(8);
  // In this order: a log that no replica belongs to could not be copied.
  VARPULIS_CHECK(replica_.apply({}, {.log = head.log, .number = number}));
  VARPULIS_TRY(const std::optional<std::int64_t> revision, log_.write(head));
  if (!revision)
    return Error(ErrorCode::unavailable,
                 "another coordinator wrote to etcd concurrently. Hint: the coordinators recover automatically; if "
                 "this persists, check their connections with `varpulis cluster status`");
  head.revision = *revision;
  return {};
}

/// Files that are not just an earlier state of the log are kept.
Result<void> Mirror::install(const SharedLog::Head& head, const std::string& fresh) {
  VARPULIS_TRY(const cluster::Replica::Holding holding, replica_.holding());
  const bool is_kept = !holding.is_empty && (holding.place.log != head.log || holding.place.number > head.number);
  const std::string old = work_folder(is_kept ? fmt::format("before-{}", scheduler_.date() / ns_per_s) : "old");
  VARPULIS_CHECK(make_empty_folder(old));
  VARPULIS_CHECK(replica_.exchange(fresh, old));
  if (!is_kept) return make_empty_folder(old);
  options_.tell(true,
                fmt::format("this coordinator's replica of {} diverged from the cluster's; its files were moved to {}",
                            subject_.title, old));
  return {};
}

Result<void> Mirror::fetch_copy() {
  if (!unanswered_since_) {
    options_.tell(false, trouble());
    unanswered_since_ = scheduler_.now();
  }
  const std::string fresh = work_folder("in");
  VARPULIS_CHECK(make_empty_folder(fresh));
  VARPULIS_TRY(const bool has_copy, handover(follower_).take(random_digits(8), fresh));
  if (!has_copy)
    return leads_ && !follower_.is_stopped() && scheduler_.now() - *unanswered_since_ > options_.patience
               ? give_up()
               : Result<void>();
  unanswered_since_.reset();
  const MutexLock lock(replica_mutex_);
  VARPULIS_TRY(const SharedLog::Head head, log_.head());
  VARPULIS_CHECK(install(head, fresh));
  options_.tell(false, fmt::format("this coordinator received a full copy of {}", subject_.title));
  wake();
  return {};
}

Result<void> Mirror::give_up() {
  constexpr int attempts = 20;  // the head moves on while the leader works
  const MutexLock lock(replica_mutex_);
  for (int left = attempts;; --left) {
    VARPULIS_TRY(SharedLog::Head head, log_.head());
    VARPULIS_TRY(const std::uint64_t gone, log_.gone_until(head));
    head.begins_empty = false;
    Result<void> adopted = adopt(head, gone);
    if (adopted) break;
    if (left == 0) return adopted;
  }
  options_.tell(
      true,
      fmt::format(
          "no coordinator offered a copy of {}, so the cluster continues with this coordinator's replica, which has a "
          "gap. A coordinator that returns with more entries retains its files",
          subject_.title));
  return {};
}

Result<void> Mirror::trim(const Standing& standing) {
  constexpr std::int64_t interval = 2 * ns_per_s, age_max = 24 * ns_per_hour;
  constexpr std::int64_t age_min = 5 * ns_per_s;  // so that those who follow need no copy
  // For what is appended while a copy is under way, or while this coordinator cannot tell who has it.
  constexpr std::uint64_t reserve_bytes = std::uint64_t{256} << 20U;
  if (scheduler_.now() - trimmed_at_ < interval) return {};
  trimmed_at_ = scheduler_.now();
  const std::int64_t date = scheduler_.date();
  return log_.trim([&](const SharedLog::Key& part) {
    if (part.bytes + options_.kept_bytes + reserve_bytes < standing.head.bytes) return true;
    if (standing.needs_copy || is_copy_wanted_ || part.number > standing.number) return false;
    return date - part.date > (part.bytes + options_.kept_bytes < standing.head.bytes ? age_min : age_max);
  });
}

void Mirror::keep_giving() {
  Handover giver = handover(giver_);
  const std::string folder = work_folder("out");
  const auto fill = [&]() -> Result<void> {
    VARPULIS_CHECK(make_empty_folder(folder));
    const MutexLock lock(replica_mutex_);
    return replica_.copy_to(folder);
  };
  constexpr std::int64_t letter_life = 15 * ns_per_minute;  // both of its writers may be gone
  for (std::int64_t revision = 0, changed_at = 0; giver_.pause(mirror_interval);) {
    const Result<Handover::Letter> letter = giver.look();
    if (letter && std::exchange(revision, letter->revision) != letter->revision) changed_at = scheduler_.now();
    is_copy_wanted_ = revision != 0 && scheduler_.now() - changed_at < letter_life;
    if (!letter || !letter->is_question() || letter->asker == name_ || !catch_up()) continue;
    Result<bool> given = giver.give(*letter, folder, fill);
    if (const Result<void> emptied = make_empty_folder(folder); given && !emptied) given = emptied.error();
    if (!given && !follower_.is_stopped())
      options_.tell(
          true, with_default_hint(
                    fmt::format("cannot transfer a copy of {} to another coordinator: {}", subject_.title,
                                given.error().message()),
                    "if this repeats, check `varpulis cluster status` and the free disk space of both coordinators"));
  }
}

Result<void> Mirror::found() {
  VARPULIS_TRY(const SharedLog::Head head, log_.head());
  if (head.revision == 0) VARPULIS_CHECK(follow());
  return {};
}

Result<void> Mirror::catch_up() {
  constexpr std::int64_t patience = 5 * ns_per_s;  // callers have better things to do than to wait for a long way
  const Result<Standing> standing =
      busy_since_ < scheduler_.now() - patience
          ? Error(ErrorCode::unavailable, "still catching up on missed entries. Hint: retry in a few seconds")
          : follow();
  if (standing && !standing->needs_copy) return {};
  return Error(ErrorCode::unavailable, fmt::format("this coordinator's replica of {} is out of date: {}",
                                                   subject_.title, standing ? lacks_copy : standing.error().message()));
}

}  // namespace varpulis::node
