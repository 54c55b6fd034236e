// Reading the whole state of a pipeline, for a request or to measure it. A large state is read in the background.
#include "hosting/program.h"
#include "hosting/state_snapshots.h"

namespace varpulis::hosting {
namespace {

/// A state is copied that often as it grows, and again for base64, JSON and the response.
constexpr std::uint64_t state_copy_factor = 3, state_response_factor = 6;

Error still_starting(const std::string& name) {
  return {ErrorCode::unavailable, fmt::format("pipeline {} is still starting. Hint: retry in a few seconds", name)};
}

}  // namespace

std::shared_ptr<live::EngineSnapshot> Program::take_snapshot(std::uint64_t claimed_bytes) {
  if (!saver_) return nullptr;
  return snapshots_->take(instance_->engine(), tasks_.get(), claimed_bytes);
}

std::shared_ptr<live::EngineSnapshot> Program::take_checkpoint_snapshot() {
  constexpr std::uint64_t copied_share_min = 8;  // with less, the snapshot would soon be abandoned
  // A third of the claim of tasks is for pages, too.
  const std::uint64_t page_bytes = checkpoint_claim_ - std::min(checkpoint_claim_, serialized_bytes() / 3 * 2);
  const bool pauses = snapshots_->is_worth_a_fork() && page_bytes < account_->bytes() / copied_share_min;
  if (!std::exchange(pauses_to_save_, pauses) && pauses)
    warn(
        fmt::format("checkpoints pause the pipeline, because only {} MB of memory are free for a snapshot of its {} MB "
                    "of state. Hint: set --max-memory to three times the state of all pipelines",
                    page_bytes >> 20U, account_->bytes() >> 20U));
  return pauses ? nullptr : take_snapshot(page_bytes);
}

/// `done` is called between two steps, or when the program ends.
void Program::read_state(const state::SavedStateWriter::Write& write, StateRead done, std::uint64_t page_bytes) {
  const std::shared_ptr<live::EngineSnapshot> snapshot =
      std::exchange(has_read_failed_, false) ? nullptr : take_snapshot(page_bytes);
  if (!snapshot) {
    state::SavedStateWriter to(write);
    instance_->engine().save(to);
    to.finish();
    return done(instance_->engine().check());
  }
  const auto read = [snapshot, write] {
    state::SavedStateWriter to(write);
    Result<void> saved = snapshot->save(to);
    to.finish();
    return saved;
  };
  state_reads_.push_back({.result = saver_->begin(read), .done = std::move(done)});
}

void Program::finish_state_reads() {
  for (; !state_reads_.empty(); state_reads_.pop_front()) {
    PendingRead& read = state_reads_.front();
    if (state_ == State::stopped) {
      read.done(check_running());
      continue;
    }
    if (read.result.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
    const Result<void> result = read.result.get();
    has_read_failed_ = !result;
    read.done(result);
  }
}

void Program::copy_state(const std::function<void(Result<std::shared_ptr<const std::string>>)>& done) {
  if (!is_resumed_) return done(still_starting(who_.name));
  const std::uint64_t claimed = state_copy_factor * account_->bytes();
  if (const Result<void> granted = account_->claim_if_free(claimed); !granted) return done(granted.error());
  const auto release = [program = weak_from_this(), claimed](const std::string* bytes) {
    delete bytes;  // NOLINT(cppcoreguidelines-owning-memory): the deleter of a shared_ptr
    if (const std::shared_ptr<Program> own = program.lock())
      own->between_steps([own = own.get(), claimed] {
        if (own->account_) own->account_->release(claimed);
      });
  };
  const std::shared_ptr<std::string> copy(std::make_unique<std::string>().release(), release);
  read_state([copy](std::string_view more) { *copy += more; },
             [copy, done](const Result<void>& read) {
               if (read) done(std::shared_ptr<const std::string>(copy));
               else done(read.error());
             });
}

void Program::snapshot(const std::function<void(Result<Snapshot>)>& done) {
  if (!is_resumed_) return done(still_starting(who_.name));
  const std::uint64_t claimed = state_copy_factor * account_->bytes();
  if (const Result<void> granted = account_->claim_if_free(claimed); !granted) return done(granted.error());
  const auto copy = std::make_shared<Snapshot>(Snapshot{.bytes = {}, .events = events()});
  const auto respond = [this, claimed, copy, done](const Result<void>& read) {
    account_->release(claimed);
    const Result<void> granted = read ? claim_for_request(state_response_factor * copy->bytes.size()) : read;
    if (granted) done(std::move(*copy));
    else done(granted.error());
  };
  read_state([copy](std::string_view more) { copy->bytes += more; }, respond);
}

void Program::weigh_state(const StateScale::Sizes& now, std::uint64_t claimed_bytes) {
  const auto bytes = std::make_shared<std::uint64_t>(0);
  const auto note = [this, bytes, claimed_bytes,
                     weighing = scale_.begin(instance_->engine(), now)](const Result<void>& read) {
    if (read) scale_.end(weighing, *bytes);
    account_->release(claimed_bytes);
    is_weighed_ = true;
  };
  read_state([bytes](std::string_view more) { *bytes += more.size(); }, note, claimed_bytes);
}

}  // namespace varpulis::hosting
