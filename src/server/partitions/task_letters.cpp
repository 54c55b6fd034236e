#include "server/partitions/task_letters.h"

#include "letters/event.h"
#include "server/awaited.h"
#include "server/cluster/cluster.h"
#include "server/partitions/pending_reply.h"
#include "server/partitions/task_answers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

class KeyedReplay {
 public:
  /// All arguments outlive it.
  KeyedReplay(Services& services, const tenancy::Program& program, const hosting::Replay& replay)
      : services_(services), program_(program), replay_(replay), until_(services.clock.now() + duration_max) {}

  [[nodiscard]] Result<letters::Replayed> run() {
    const Compiler::Compiled compiled =
        services_.move_parts.compiler.compile(program_.tenant, program_.name, program_.source);
    if (!compiled.plan) return Error(ErrorCode::invalid_argument, compiled.mistakes.message);
    // Later letters wait for the next replay, or a record that is rejected again would never let this one end.
    VARPULIS_TRY(const letters::Letters::Page all, call(hosting::ReadLettersCall{program_.id, replay_.filter}));
    std::uint64_t left = all.total;
    while (left > 0 && done_.left == 0 && services_.clock.now() < until_) {
      const hosting::ReadLettersCall read{program_.id, replay_.filter, done_.failed, std::min(left, page_letters_max)};
      VARPULIS_TRY(const letters::Letters::Page page, call(read));
      VARPULIS_CHECK(replay_page(page.letters, *compiled.plan));
      left = page.letters.empty() ? 0 : left - page.letters.size();
      done_.failures.resize(std::min(done_.failures.size(), listed_failures_max));
    }
    done_.left += left;
    return done_;
  }

 private:
  static constexpr std::int64_t duration_max = 20 * ns_per_s, overtime_max = 5 * ns_per_s;
  static constexpr std::uint64_t page_letters_max = 500;
  static constexpr std::size_t listed_failures_max = 100;
  using Delivery = PendingReply<Result<hosting::Taken>>;

  template <typename Value>
  [[nodiscard]] Result<Value> wait(PendingReply<Result<Value>>& reply, std::int64_t deadline) const {
    for (;;) {
      const bool is_late = services_.peers.ends_soon || services_.clock.now() >= deadline;
      if (auto response = reply.take(std::chrono::milliseconds(is_late ? 0 : 100))) return std::move(*response);
      if (is_late)
        return Error(ErrorCode::unavailable,
                     "timed out waiting for a task, which may still have accepted the record. Hint: check the "
                     "dead-letter queue before you retry");
    }
  }

  template <typename Request>
  [[nodiscard]] Result<typename Request::Answer> call(const Request& request) const {
    PendingReply<Result<typename Request::Answer>> reply;
    services_.worker.call(request, reply.expect());
    return wait(reply, services_.clock.now() + duration_max + overtime_max);
  }

  [[nodiscard]] Result<Delivery> send(letters::Letter letter, const plan::Plan& plan) const {
    if (!program_.partitioning.is_hashed) {
      return Error(ErrorCode::invalid_argument,
                   "with `partitioned_by`, only the producer knows which task owns the key of this record. Hint: "
                   "publish the record to the source, then remove the dead letter with `varpulis dlq drop`");
    }
    if (!replay_.mended.empty()) { VARPULIS_TRY(letter, letters::mended(letter, replay_.mended)); }
    VARPULIS_TRY(const std::string event, letters::event_of(letter, plan));
    if (const Quotas::Answer quota = services_.quotas.take(program_.tenant, 1); quota.refusal)
      return Error(ErrorCode::limit_exceeded, quota.refusal->sentence);
    // The event must count once even if its letter cannot be removed. An edit of a rejected edit is a new event.
    const std::string key = fmt::format("dead letter {} {}", letter.id, letters::id_of(event));
    live::RequestKeys keys;
    if (letter.is_unique) keys.events.push_back({.event = 0, .id = key});
    Delivery delivery;
    services_.gateway.take(program_.id, {event}, keys, delivery.expect(), nullptr);
    return delivery;
  }

  [[nodiscard]] Result<void> confirm(Result<Delivery>& delivery) const {
    if (!delivery) return delivery.error();
    VARPULIS_TRY(const hosting::Taken taken, wait(*delivery, until_ + overtime_max));
    if (replay_.mended.empty() || taken.bad_records == 0) return {};
    return Error(ErrorCode::invalid_data,
                 "the edited record is still not a valid event. Hint: see the new dead letter for the parse error");
  }

  /// Whether the task that has the letter is the right one to replay it.
  [[nodiscard]] bool stays_with_task(const letters::Letter& letter) const {
    if (letter.is_refused()) return !replay_.all_to_input;
    return !program_.partitioning.is_hashed && replay_.mended.empty();
  }

  [[nodiscard]] Result<void> replay_page(const std::vector<letters::Letter>& page, const plan::Plan& plan) {
    hosting::ReplayLettersCall local{program_.id, {.filter = {}, .mended = replay_.mended}};
    std::vector<std::pair<std::string, Result<Delivery>>> sent;
    for (const letters::Letter& letter : page) {
      if (stays_with_task(letter)) local.replay.filter.ids.push_back(letter.id);
      else sent.emplace_back(letter.id, send(letter, plan));
    }
    hosting::RemoveLettersCall accepted{program_.id};
    for (auto& [id, delivery] : sent) {
      if (const Result<void> taken = confirm(delivery); taken) accepted.filter.ids.push_back(id);
      else done_.failures.push_back({.id = id, .cause = taken.error().message()});
    }
    done_.accepted += accepted.filter.ids.size();
    done_.failed += sent.size() - accepted.filter.ids.size();
    // A filter without ids would select all letters.
    if (!accepted.filter.ids.empty()) VARPULIS_CHECK(call(accepted));
    if (local.replay.filter.ids.empty()) return {};
    VARPULIS_TRY(const letters::Replayed replayed, call(local));
    add_task_answer(done_, replayed);
    return {};
  }

  Services& services_;
  const tenancy::Program& program_;
  const hosting::Replay& replay_;
  std::int64_t until_;
  letters::Replayed done_;
};

bool needs_keyed_replay(const tenancy::Program& program) {
  return program.partitioning.is_independent && program.partitioning.stateful_tasks() > 1;
}

}  // namespace

Result<letters::Replayed> replay_by_key_and_wait(Services& services, const tenancy::Program& program,
                                                 const hosting::Replay& replay) {
  if (needs_keyed_replay(program)) return KeyedReplay(services, program, replay).run();
  return awaited<Result<letters::Replayed>>(
      [&](const auto& done) { services.worker.call(hosting::ReplayLettersCall{program.id, replay}, done); });
}

void replay_by_key(Services& services, const std::shared_ptr<const tenancy::Program>& program,
                   const hosting::Replay& replay, const hosting::Runner::Done<letters::Replayed>& done) {
  if (!needs_keyed_replay(*program)) return services.worker.call(hosting::ReplayLettersCall{program->id, replay}, done);
  hosting::WorkQueue& queue = services.cluster == nullptr ? services.waiting : services.cluster->waiting();
  const auto work = [&services, program, replay, done] { done(KeyedReplay(services, *program, replay).run()); };
  if (!queue.try_add("dead letters of " + program->tenant, work))
    done(Error(ErrorCode::limit_exceeded, "too many dead-letter replays are queued. Hint: retry later"));
}

}  // namespace varpulis::server
