#include "hosting/disk_room.h"

#include "base/hinted_message.h"
#include "base/time.h"

namespace varpulis::hosting {
namespace {

// A journal without room first waits for checkpoints, then sets aside what those have not released, then is full.
constexpr std::int64_t aside_after = 500 * ns_per_ms, full_after = 2 * ns_per_s;
constexpr int aside_at_once = 4;  // segments

}  // namespace

Result<bool> DiskRoom::get_journal_room() {
  const bool has_waited = lacks_since_ && clock_.now() - *lacks_since_ >= aside_after;
  for (int moved = 0;; ++moved) {
    VARPULIS_TRY(const bool has_room, journal_.look_for_room());
    if (has_room || !has_waited || moved == aside_at_once) return has_room;
    VARPULIS_TRY(const bool is_moved, journal_.set_oldest_aside());
    if (!is_moved) return false;
  }
}

bool DiskRoom::look(std::vector<std::string>& news) {
  const bool had_lacked = lacks_since_.has_value() || journal_.room_needed(), was_full = is_full_;
  const Result<bool> has_room = get_journal_room();
  if (!has_room && has_room.error().message() != told_failure_) {
    told_failure_ = has_room.error().message();
    news.push_back(fmt::format(
        "cannot reclaim journal space, and will retry automatically: {}",
        with_default_hint(told_failure_, "if this persists, check the free space and permissions of --state-dir")));
  }
  if (has_room && *has_room) lacks_since_.reset();
  else if (!lacks_since_) lacks_since_ = clock_.now();
  if (const Result<std::uint64_t> free = disk_.free_bytes(journal_.folder())) free_bytes_ = *free;
  is_journal_full_ = lacks_since_ && clock_.now() - *lacks_since_ >= full_after;
  // Some more is needed to begin again, so that it does not change with every checkpoint.
  const std::uint64_t needed = was_full ? free_bytes_min / 2 * 3 : free_bytes_min;
  is_full_ = is_journal_full_ || free_bytes_ < needed;
  if (is_full_ && !was_full) {
    news.push_back(
        fmt::format("the disk of {} is full ({} MB free): events and deployments are rejected until {} MB are free. No "
                    "acknowledged data is lost. Hint: free up disk space; the server resumes automatically",
                    journal_.folder(), free_bytes_ >> 20U, free_bytes_min / 2 * 3 >> 20U));
  } else if (was_full && !is_full_) {
    news.push_back(fmt::format("the disk of {} is no longer full ({} MB free): accepting events and deployments again",
                               journal_.folder(), free_bytes_ >> 20U));
  }
  return had_lacked || was_full != is_full_;
}

Error DiskRoom::refusal() {
  return {ErrorCode::unavailable,
          "the server's disk is full, so the entire request was rejected. Hint: retry after an administrator has freed "
          "up space"};
}

}  // namespace varpulis::hosting
