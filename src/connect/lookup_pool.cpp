#include "connect/lookup_pool.h"

#include <algorithm>
#include <chrono>

#include "base/hinted_message.h"
#include "base/mutex.h"
#include "catalog/lookup_miss.h"
#include "codec/annotation.h"
#include "codec/json_answer.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

using Clock = std::chrono::steady_clock;
using catalog::LookupAnswer;

/// How much longer than the timeout a client may take that has to notice by itself.
constexpr std::chrono::milliseconds grace{250};
/// Threads that may hang at a time, as a multiple of those that may be under way.
constexpr std::size_t hanging_factor = 4;

std::string key_text(const data::Value& key) {
  return key.kind() == data::Kind::text ? std::string(key.as_text()) : data::display(key);
}

varpulis_key key_of(const data::Value& value, const std::string& text) {
  varpulis_key key{.kind = varpulis_key_text, .text = {text.data(), text.size()}, .integer = 0, .real = 0};
  if (value.kind() == data::Kind::integer) {
    key.kind = varpulis_key_integer;
    key.integer = value.as_integer();
  } else if (value.kind() == data::Kind::real) {
    key.kind = varpulis_key_real;
    key.real = value.as_real();
  }
  return key;
}

LookupAnswer answer_of(varpulis_outcome outcome, std::string_view text) {
  LookupAnswer answer;
  switch (outcome) {
    case varpulis_found:
      if (Result<data::Map> fields = codec::read_answer(text); fields.ok()) {
        answer.outcome = LookupAnswer::Outcome::found;
        answer.fields = std::move(*fields);
        for (const auto& [name, value] : answer.fields.entries()) {
          if (value.kind() == data::Kind::map) answer.fields.set(name, codec::resolve_annotation(value));
        }
      } else {
        answer.cause =
            with_default_hint(fields.error().message(), "make the source return one flat JSON object for each key");
      }
      break;
    case varpulis_missing: answer.cause = catalog::key_not_found; break;
    case varpulis_failed: answer.cause = text; break;
    case varpulis_timed_out:
      answer.outcome = LookupAnswer::Outcome::timed_out;
      answer.cause = "timed out waiting for a response";
      break;
  }
  return answer;
}

}  // namespace

struct LookupPool::Job {
  data::Value key;
  std::string text;
  Clock::duration timeout{};
  // Guarded by Shared::mutex, which the macro cannot name from here.
  Clock::time_point started;
  State* taken_by = nullptr;
  bool done = false;
  LookupAnswer answer;
};

/// Guarded by Shared::mutex too.
struct LookupPool::State {
  bool hangs = false;     // its request was given up, and it does not serve again
  bool has_left = false;  // it has ended
};

struct LookupPool::Shared {
  const varpulis_lookup_client& client;
  std::vector<std::pair<std::string, std::string>> settings;
  const std::size_t threads_max;
  const std::shared_ptr<const varpulis_egress> egress;

  Mutex mutex;
  std::condition_variable job_waits;
  std::condition_variable progress;  // the first request under way after none was; all are done
  std::deque<std::shared_ptr<Job>> waiting VARPULIS_GUARDED_BY(mutex);
  std::vector<std::shared_ptr<Job>> under_way VARPULIS_GUARDED_BY(mutex);
  std::size_t serving VARPULIS_GUARDED_BY(mutex) = 0;  // threads that do not hang
  bool stopping VARPULIS_GUARDED_BY(mutex) = false;

  [[nodiscard]] bool all_done() const VARPULIS_REQUIRES(mutex) { return waiting.empty() && under_way.empty(); }
};

LookupPool::LookupPool(const varpulis_lookup_client& client, std::vector<std::pair<std::string, std::string>> settings,
                       std::size_t threads_max, std::shared_ptr<const varpulis_egress> egress)
    : shared_(std::make_shared<Shared>(client, std::move(settings), threads_max, std::move(egress))) {}

LookupPool::~LookupPool() {
  {
    const MutexLock lock(shared_->mutex);
    shared_->stopping = true;
  }
  shared_->job_waits.notify_all();
  for (Worker& worker : workers_) {
    if (worker.state->hangs) worker.thread.detach();
    else worker.thread.join();
  }
}

void LookupPool::work(const std::shared_ptr<Shared>& shared, const std::shared_ptr<State>& state) {
  std::vector<varpulis_setting> settings;
  for (const auto& [name, value] : shared->settings) settings.push_back({{name.data(), name.size()}, {value.data(), value.size()}});
  void* const connection = shared->client.open(settings.data(), settings.size(), shared->egress.get());
  std::string text;
  const auto take = [](void* to, const char* data, std::size_t size) { static_cast<std::string*>(to)->assign(data, size); };
  MutexLock lock(shared->mutex);
  for (;;) {
    shared->job_waits.wait(
        lock, [&]() VARPULIS_REQUIRES(shared->mutex) { return shared->stopping || !shared->waiting.empty(); });
    if (shared->stopping) break;
    const std::shared_ptr<Job> job = shared->waiting.front();
    shared->waiting.pop_front();
    const Clock::time_point started = Clock::now();
    job->started = started;
    job->taken_by = state.get();
    shared->under_way.push_back(job);
    if (shared->under_way.size() == 1) shared->progress.notify_one();
    lock.unlock();

    text.clear();
    const varpulis_key key = key_of(job->key, job->text);
    const auto timeout = std::chrono::duration_cast<std::chrono::milliseconds>(job->timeout);
    const varpulis_outcome outcome =
        shared->client.request(connection, &key, std::max<std::int64_t>(timeout.count(), 1), take, &text);
    LookupAnswer answer = answer_of(outcome, text);
    answer.latency_ms = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - started).count();

    lock.lock();
    if (job->done) {  // it was given up
      if (shared->stopping || shared->serving == shared->threads_max) break;
      state->hangs = false;
      ++shared->serving;
      continue;
    }
    job->answer = std::move(answer);
    job->done = true;
    std::erase(shared->under_way, job);
    if (shared->all_done()) shared->progress.notify_one();
  }
  lock.unlock();
  shared->client.close(connection);
  lock.lock();
  state->has_left = true;
}

void LookupPool::start_workers(std::size_t wanted) VARPULIS_REQUIRES(shared_->mutex) {
  std::erase_if(workers_, [](Worker& worker) {
    if (worker.state->has_left) worker.thread.join();
    return worker.state->has_left;
  });
  const std::size_t hanging_max = hanging_factor * shared_->threads_max;
  while (shared_->serving < std::min(wanted, shared_->threads_max) && workers_.size() - shared_->serving < hanging_max) {
    auto state = std::make_shared<State>();
    workers_.push_back({std::thread(&LookupPool::work, shared_, state), state});
    ++shared_->serving;
  }
}

/// Gives up what runs longer than it may.
void LookupPool::abandon_overdue() VARPULIS_REQUIRES(shared_->mutex) {
  const Clock::time_point now = Clock::now();
  std::erase_if(shared_->under_way, [&](const std::shared_ptr<Job>& job) VARPULIS_REQUIRES(shared_->mutex) {
    if (now < job->started + job->timeout + grace) return false;
    job->answer = answer_of(varpulis_timed_out, {});
    job->answer.latency_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now - job->started).count();
    job->done = true;
    job->taken_by->hangs = true;
    --shared_->serving;
    return true;
  });
  start_workers(shared_->waiting.size() + shared_->under_way.size());
}

std::vector<LookupAnswer> LookupPool::request(std::span<const data::Value> keys, std::uint64_t timeout_ns) {
  std::vector<std::shared_ptr<Job>> jobs;
  // Longer than a year is as good as for ever, and does not overflow the clock.
  const std::chrono::nanoseconds timeout(std::min<std::uint64_t>(timeout_ns, 365ULL * 86'400 * 1'000'000'000));
  for (const data::Value& key : keys) {
    auto job = std::make_shared<Job>();
    job->key = key;
    job->text = key_text(key);
    job->timeout = timeout;
    jobs.push_back(std::move(job));
  }
  MutexLock lock(shared_->mutex);
  shared_->waiting.insert(shared_->waiting.end(), jobs.begin(), jobs.end());
  start_workers(jobs.size());
  shared_->job_waits.notify_all();
  std::optional<Clock::time_point> given_up_at;  // set while all threads hang: the first that comes back by then goes on
  while (!shared_->all_done()) {
    const Clock::time_point now = Clock::now();
    if (shared_->serving > 0) given_up_at.reset();
    else if (!given_up_at) given_up_at = now + timeout;
    // What starts later is overdue later.
    Clock::time_point next = given_up_at.value_or(now + timeout + grace);
    for (const std::shared_ptr<Job>& job : shared_->under_way) next = std::min(next, job->started + job->timeout + grace);
    if (shared_->progress.wait_until(lock, next) != std::cv_status::timeout) continue;
    abandon_overdue();
    if (!given_up_at || shared_->serving > 0) continue;
    for (const std::shared_ptr<Job>& job : shared_->waiting) {
      job->answer = answer_of(varpulis_timed_out, {});
      job->answer.cause = "too many lookup requests are stalled; check the lookup service";
      job->done = true;
    }
    shared_->waiting.clear();
  }
  std::vector<LookupAnswer> answers;
  answers.reserve(jobs.size());
  for (const std::shared_ptr<Job>& job : jobs) answers.push_back(std::move(job->answer));
  return answers;
}

}  // namespace varpulis::connect
