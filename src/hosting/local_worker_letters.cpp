// The dead letters of the programs of a local worker.
#include <condition_variable>

#include "hosting/host.h"
#include "hosting/local_worker.h"
#include "letters/event.h"
#include "letters/replay.h"
#include "letters/sender.h"

namespace varpulis::hosting {
namespace {

constexpr std::int64_t replay_time = 20 * ns_per_s, sender_interval = 20 * ns_per_ms;

/// What became of letters that went to a program as events. The program may answer after the replay has ended.
class Fates {
 public:
  explicit Fates(std::size_t count)
      : fates_(count, {.cause = "timed out waiting for the pipeline, which may still have accepted the record. Hint: "
                                "check the dead-letter queue "
                                "before you retry"}) {}

  void set(std::size_t i, letters::Fate fate) {
    const MutexLock lock(mutex_);
    fates_[i] = std::move(fate);
    ++known_;
    came_.notify_one();
  }
  /// Once all are known, or after so many ns.
  [[nodiscard]] std::vector<letters::Fate> wait(std::int64_t time) {
    MutexLock lock(mutex_);
    came_.wait_for(lock, std::chrono::nanoseconds(time),
                   [this]() VARPULIS_REQUIRES(mutex_) { return known_ == fates_.size(); });
    return fates_;
  }

 private:
  Mutex mutex_;
  std::condition_variable came_;
  std::vector<letters::Fate> fates_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t known_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

}  // namespace

void LocalWorker::open_letters(const Assignment& program) {
  const std::shared_ptr<letters::LetterJournal> opened =
      letters_in(host_.folder_of(program.id),
                 program.replica->journal_over(host_.shared_journal()->take(program.number), nullptr), clock_, true);
  // Updates the file for count_letters(). After an error, the next request retries and reports it.
  static_cast<void>(opened->letters().read({}, 0, 0));
  close_letters(program.id);
  const MutexLock lock(mutex_);
  Entry& entry = entries_[program.id];
  entry.owner = program.owner;
  entry.letters = opened;
}

void LocalWorker::close_letters(const std::string& id) {
  MutexLock lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end() || !found->second.letters) return;
  const std::shared_ptr<letters::LetterJournal> closed = found->second.letters;
  // The replicated one stays, to reject requests that would otherwise see an outdated file.
  if (!closed->is_replicated()) found->second.letters.reset();
  lock.unlock();
  closed->detach();
}

std::shared_ptr<const letters::Letters> LocalWorker::letters_of(const std::string& id) const {
  const MutexLock lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end() || !found->second.letters)
    return std::make_shared<letters::Letters>(host_.dead_letters_of(id));
  return {found->second.letters, &found->second.letters->letters()};
}

void LocalWorker::count_letters(std::vector<std::string> ids, std::function<void(std::vector<std::uint64_t>)> done) {
  if (ids.empty() || !keeps_state()) return done(std::vector<std::uint64_t>(ids.size()));
  const std::string owner = owner_of(ids.front());
  chores_.add(owner, [this, ids = std::move(ids), done = std::move(done)] {
    std::vector<std::uint64_t> counts;
    counts.reserve(ids.size());
    for (const std::string& id : ids) counts.push_back(letter_counts_.in(host_.dead_letters_of(id)));
    done(std::move(counts));
  });
}

void LocalWorker::with_letters(const std::string& id, std::function<void(const letters::Letters&)> work) {
  const auto go_on = [this, owner = owner_of(id), id, before = letters_of(id), work = std::move(work)] {
    chores_.add(owner, [this, id, before, work] {
      // The pipeline may have been started or removed since the request arrived.
      work(*(run_of(id).program ? letters_of(id) : before));
    });
  };
  const Run run = run_of(id);
  if (!run.program) return go_on();
  run.program->between_steps([own = run.program.get(), go_on] {
    own->write_dead_letters();
    go_on();
  });
}

void LocalWorker::answer(const ReadLettersCall& request, Done<letters::Letters::Page> done) {
  if (!keeps_state()) return done(letters::Letters::Page());
  with_letters(request.program, [request, done = std::move(done)](const letters::Letters& file) {
    done(file.read(request.filter, request.offset, request.letters_max));
  });
}

void LocalWorker::answer(const RemoveLettersCall& request, Done<std::uint64_t> done) {
  if (!keeps_state()) return done(std::uint64_t{0});
  with_letters(request.program,
               [request, done = std::move(done)](const letters::Letters& file) { done(file.remove(request.filter)); });
}

void LocalWorker::answer(const ReplayLettersCall& request, Done<letters::Replayed> done) {
  const Result<Run> run = unpaused(request.program);
  if (!run) return done(run.error());
  run->program->between_steps(
      [this, request, owner = owner_of(request.program), own = run->program.get(), done = std::move(done)] {
        own->write_dead_letters();
        const auto work = [this, request, plan = own->plan(), done] {
          done(replay_now(request.program, request.replay, plan));
        };
        if (replays_.try_add(owner, work)) return;
        done(Error(ErrorCode::limit_exceeded, "too many dead-letter replays are queued. Hint: retry later"));
      });
}

Result<letters::Replayed> LocalWorker::replay_now(const std::string& id, const Replay& replay,
                                                  const std::shared_ptr<const plan::Plan>& plan) {
  const std::string owner = owner_of(id);
  const std::int64_t until = clock_.now() + replay_time;
  const auto may_go_on = [&] { return !ends_soon_ && clock_.now() < until; };
  const auto wait = [&] { return may_go_on() && clock_.wait_until(clock_.now() + sender_interval); };
  const auto ignore = [](std::string_view /*text*/) {};
  letters::Sender sender(plan, host_.catalog(),
                         {.show = ignore, .tell = ignore, .identity = id, .permissions = host_.options().permissions},
                         wait);
  const auto hand_over = [&](const std::vector<letters::Letter>& some) {
    const auto fates = std::make_shared<Fates>(some.size());
    for (std::size_t i = 0; i < some.size(); ++i) {
      const Result<std::string> event = letters::event_of(some[i], *plan);
      const Result<void> admitted = !event ? event.error() : options_.admit ? options_.admit(owner) : Result<void>();
      if (!admitted) {
        fates->set(i, {.cause = admitted.error().message()});
        continue;
      }
      const auto note = [i, fates, is_mended = !replay.mended.empty()](const Result<Taken>& taken) {
        if (is_mended && taken && taken->bad_records > 0)
          return fates->set(
              i,
              {.cause =
                   "the edited record is still not a valid event. Hint: see the new dead letter for the parse error"});
        // A bad record counts as accepted: it is among the dead letters once more, with what is wrong with it today.
        fates->set(i, {.is_accepted = taken.ok(), .cause = taken ? std::string() : taken.error().message()});
      };
      // After a crash between the event and the removal of its letter, the next replay must not ingest it again.
      const std::string key = "dead letter " + some[i].id;
      live::RequestKeys keys;
      if (some[i].is_unique) keys.events.push_back({.event = 0, .id = key});
      take(id, {*event}, keys, note, nullptr);
    }
    return fates->wait(std::max<std::int64_t>(until - clock_.now(), ns_per_s));
  };
  const auto is_sent = [&](const letters::Letter& letter) { return letter.is_refused() && !replay.all_to_input; };
  const auto give_away = [&](const std::vector<letters::Letter>& some) {
    std::vector<letters::Letter> rows, events;
    for (const letters::Letter& letter : some) (is_sent(letter) ? rows : events).push_back(letter);
    const std::vector<letters::Fate> sent = sender.send(rows), taken = hand_over(events);
    std::vector<letters::Fate> fates;
    fates.reserve(some.size());
    for (auto row = sent.begin(), event = taken.begin(); const letters::Letter& letter : some) {
      fates.push_back(is_sent(letter) ? *row++ : *event++);
    }
    return fates;
  };
  bool has_mended = false;
  const auto give = [&](const std::vector<letters::Letter>& some) -> std::vector<letters::Fate> {
    if (replay.mended.empty()) return give_away(some);
    has_mended = true;
    const Result<letters::Letter> letter = letters::mended(some.front(), replay.mended);
    if (!letter) return {letters::Fate{.cause = letter.error().message()}};
    return give_away({*letter});
  };
  Result<letters::Replayed> replayed =
      letters::replay(*letters_of(id), replay.filter, give, [&] { return !has_mended && may_go_on(); });
  if (!replayed && replayed.error().code() != ErrorCode::unavailable)
    return Error(ErrorCode::io, replayed.error().message());
  return replayed;
}

}  // namespace varpulis::hosting
