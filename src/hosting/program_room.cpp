// What a program does where the server has too little room for it.
#include <charconv>
#include <filesystem>

#include "hosting/program.h"
#include "hosting/state_snapshots.h"
#include "live/backfill.h"
#include "os/text_file.h"

namespace varpulis::hosting {
namespace {

constexpr std::int64_t look_interval = ns_per_s, asking_interval = 200 * ns_per_ms;
// The state of tasks is not streamed: saving takes it up to three times more.
constexpr std::uint64_t task_saving_factor = 3;
// Tables that grow while they are loaded exist twice for a moment.
constexpr std::uint64_t loading_factor = 2;
constexpr std::uint64_t sink_copies = 3;
// An answer is copied so often on its way out.
constexpr std::uint64_t answer_factor = 4;

constexpr std::uint64_t noted_bytes_min = 4 << 20;

std::uint64_t number_in(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

/// Why no events are taken now. Any thread.
std::optional<Error> Program::lack_of_room() const {
  if (surroundings_.disk != nullptr && surroundings_.disk->is_full()) return DiskRoom::refusal();
  if (surroundings_.memory.is_short()) return MemoryBudget::refusal();
  return std::nullopt;
}

std::uint64_t Program::serialized_bytes() const { return tasks_ ? task_saving_factor * account_->bytes() : 0; }

/// A checkpoint that is put off loses nothing: the journal has what it would have had.
bool Program::may_save() {
  const std::int64_t now = surroundings_.clock.now();
  if (now < asks_to_save_at_ || (surroundings_.disk != nullptr && !surroundings_.disk->may_save())) return false;
  estimate_state();
  const std::optional<std::uint64_t> claimed =
      account_->claim_in_turn(serialized_bytes() + snapshots_->page_bytes_max(), serialized_bytes());
  if (!claimed) {
    asks_to_save_at_ = now + asking_interval;
    return false;
  }
  checkpoint_claim_ = *claimed;
  return true;
}

/// The buffers of clients cannot be measured. They count as full while input or output is waiting.
void Program::note_buffers() {
  const std::int64_t now = surroundings_.clock.now();
  if (account_->prefetch_bytes() == 0 || now - buffers_noted_at_ < asking_interval) return;
  buffers_noted_at_ = now;
  std::uint64_t bytes = instance_->intake()->waiting_bytes();
  if (instance_->intake()->has_paused_source()) bytes += account_->prefetch_bytes();
  if (is_held_up_) bytes += sink_copies * std::min<std::uint64_t>(surroundings_.memory.sink_bytes(), 16U << 20U);
  account_->note_buffers(bytes);
}

/// On a thread of the savers.
Result<void> Program::write_checkpoint(const std::function<Result<void>()>& write, std::uint64_t state_bytes,
                                       std::uint64_t claimed_bytes) {
  Result<void> written = write();
  account_->release(claimed_bytes);
  if (!written || who_.folder.empty()) return written;
  const std::uint64_t file_bytes = checkpoints_->newest_state_bytes();
  scale_.set(file_bytes);
  // Without the file, or with an older one, the next start estimates less well.
  const std::string path = who_.folder + std::string(state_size_name);
  std::error_code ignored;
  if (state_bytes < noted_bytes_min) std::filesystem::remove(path, ignored);
  else static_cast<void>(os::write_file(path, fmt::format("{}\n", state_bytes)));
  return {};
}

/// All programs save at the end, those with tasks one after the other. False: there is no memory for it.
bool Program::wait_to_save_last() {
  if (!checkpoints_) return true;
  const std::int64_t end = surroundings_.clock.now() + 10 * ns_per_s;
  while (!account_->claim_if_free(serialized_bytes())) {
    if (surroundings_.clock.now() >= end ||
        !surroundings_.clock.wait_until(surroundings_.clock.now() + asking_interval / 10))
      return false;
  }
  return true;
}

/// False: not yet, or the account has its verdict.
bool Program::may_load() {
  if (!checkpoints_) return true;
  const std::uint64_t limit = surroundings_.memory.limits().server;
  if (const std::optional<std::uint64_t> then = MemoryWatch::noted_limit(who_.folder)) {
    if (limit <= *then) {
      const std::string message = fmt::format(
          "the server exhausted its {} MB of memory while this pipeline was processing one batch. Hint: deploy a "
          "program that needs less memory, "
          "or give the server more",
          *then >> 20U);
      account_->leave_out({.code = "out_of_memory", .message = message, .limit_bytes = *then});
      return false;
    }
    MemoryWatch::remove_note(who_.folder);
  }
  const std::uint64_t file_bytes = checkpoints_->newest_state_bytes();
  if (file_bytes == 0) return true;
  scale_.set(file_bytes);
  const Result<std::string> noted = os::read_file(who_.folder + std::string(state_size_name));
  const std::uint64_t bytes = noted ? number_in(*noted) : file_bytes;
  // Another version is judged by what it keeps of the checkpoint.
  account_->note(
      surroundings_.opening == Opening::sources_first ? std::min(bytes, surroundings_.memory.limits().program) : bytes,
      {});
  // The checkpoint is mapped, and needs no memory of the process unless it is sent to tasks.
  const std::uint64_t copy = tasks_ ? file_bytes : 0;
  return account_->claim_in_turn(loading_factor * bytes + copy, bytes + copy).has_value();
}

/// Until the work of between_steps() is done.
Result<void> Program::claim_for_request(std::uint64_t bytes) {
  VARPULIS_CHECK(account_->claim_if_free(bytes));
  request_claim_ += bytes;
  return {};
}

StateScale::Sizes Program::sizes(std::uint64_t estimate) const {
  return {.process = surroundings_.memory.used(), .estimate = estimate, .input = instance_->intake()->bytes_read()};
}

void Program::estimate_state(bool is_at_rest) {
  looked_at_ = surroundings_.clock.now();
  std::uint64_t bytes = 0, most = 0;
  std::string largest;
  const auto add = [&](std::string_view name, std::uint64_t more) {
    bytes += more;
    if (more > most) largest = name;
    most = std::max(most, more);
  };
  const engine::Engine& engine = instance_->engine();
  for (const engine::StreamStatistics& stream : engine.statistics().streams) add(stream.name, stream.state.bytes);
  const StateScale::Sizes now = sizes(bytes);
  if ((scale_.is_due(engine, now) || is_at_rest) && !snapshots_->is_active()) {
    // In turn with the checkpoints, whose claims would leave nothing for the pages of this snapshot.
    const std::uint64_t needed = (tasks_ ? task_saving_factor : 1) * scale_.bytes();
    const std::optional<std::uint64_t> claimed = account_->claim_in_turn(needed + snapshots_->page_bytes_max(), 0);
    if (claimed && *claimed >= needed) weigh_state(now, *claimed);
    else if (claimed) account_->release(*claimed);
  }
  is_weighed_ = false;
  if (scale_.bytes() > bytes) {
    // Where several streams keep something, the estimate does not say which of them has what it misses.
    if (most < bytes) largest.clear();
    bytes = most = scale_.bytes();
  }
  add("the cache of idempotency keys", instance_->intake()->key_bytes());
  add("the end of the backfill", instance_->backfill().bytes());
  {
    const MutexLock lock(mutex_);
    if (!requests_.empty()) add("the response to one request", answer_factor * requests_.front().answer.results.size());
  }
  account_->note(bytes, std::move(largest));
}

/// No further step may come at which a state that has just grown would be noticed. Gives when to call it again.
Program::Next Program::look_when_at_rest() {
  if (!instance_->intake()->has_paused_source()) account_->note_buffers(0);
  if (!scale_.has_read_much(instance_->intake()->bytes_read())) return {};
  const std::int64_t now = surroundings_.clock.now();
  if (now < worked_at_ + look_interval) return worked_at_ + look_interval;
  worked_at_ = now;  // where there is no memory to weigh it, it tries again
  estimate_state(true);
  return now + look_interval;
}

void Program::answer_budget() {
  if (!account_->is_asked()) return;
  const bool can_weigh = is_resumed_ && !is_held_up_ && state_ != State::stopped;
  if (can_weigh && scale_.has_read_much(instance_->intake()->bytes_read())) estimate_state(true);
  account_->answer();
}

Result<void> Program::check_limits() {
  if (surroundings_.clock.now() - looked_at_ >= look_interval || account_->is_outdated() || is_weighed_)
    estimate_state();
  return account_->verdict();
}

/// Of a program that has stopped. Its checkpoints and the journal still have all of it.
void Program::drop_state() {
  if (!instance_ || !instance_->has_state()) return;
  last_statistics_ = instance_->engine().statistics();
  is_resumed_ = false;
  instance_->drop_state();
  account_->close();
}

/// They came just before the disk was found full. Parts of them may be in the journal, so they are not taken back.
void Program::refuse_stuck_requests() {
  if (surroundings_.disk == nullptr || !surroundings_.disk->is_journal_full()) return;
  const Error unconfirmed(
      ErrorCode::unavailable,
      "the server's disk filled up during this request. The events were not acknowledged but may still be processed "
      "when space "
      "is available. Hint: resend them with their original Idempotency-Key; without one, they may be duplicated");
  for (Request& request : take_requests()) request.done(unconfirmed);
}

}  // namespace varpulis::hosting
