#include "live/answer_journal.h"

#include <algorithm>
#include <cstring>

#include "live/message_batch.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

/// An entry has the first position of its epoch, its rows as one text, and then the texts of the answers.
struct StoredRow {
  std::uint64_t hash;
  std::uint32_t position;  // in the epoch
  std::uint32_t answer;
};
static_assert(sizeof(StoredRow) == 16);

}  // namespace

bool asks_others(const plan::Plan& plan) {
  const auto scores = [](const plan::Stage& stage) {
    return std::ranges::any_of(stage.operators,
                               [](const catalog::BoundOperator& each) { return each.name == "score"; });
  };
  return !plan.lookups.empty() || std::ranges::any_of(plan.stages, scores);
}

Result<void> AnswerJournal::go_on_from(std::uint64_t entry) {
  if (first_ > 0) return {};
  first_ = entry;
  {
    const MutexLock lock(mutex_);
    next_entry_ = entry;
  }
  return read_on();
}

Result<void> AnswerJournal::read_on() {
  const MutexLock lock(mutex_);
  if (!options_.reads || next_entry_ >= journal_.next_number()) return {};
  VARPULIS_TRY(reader_, journal_.read_from(next_entry_));
  has_earlier_ = true;
  return {};
}

void AnswerJournal::read_up_to(std::uint64_t position) {
  while (reader_ && read_epoch_ <= position) {
    const Result<std::optional<journal::Entry>> entry = reader_->next();
    const bool is_answer = entry && *entry && (*entry)->kind == answers_entry;
    const Result<void> read = is_answer ? read_entry((*entry)->bytes) : entry ? Result<void>() : entry.error();
    if (entry && *entry) next_entry_ = (*entry)->number + 1;
    if (!read) failure_ = read.error();
    if (!read || !*entry) reader_.reset();
  }
}

Result<void> AnswerJournal::read_entry(std::string_view bytes) {
  state::SnapshotReader from(bytes);
  std::string rows;
  VARPULIS_CHECK(from.get(read_epoch_));
  VARPULIS_CHECK(from.get(rows));
  std::vector<std::shared_ptr<const std::string>> texts;
  while (!from.at_end()) {
    std::string text;
    VARPULIS_CHECK(from.get(text));
    texts.push_back(std::make_shared<const std::string>(std::move(text)));
  }
  for (std::size_t at = 0; at + sizeof(StoredRow) <= rows.size(); at += sizeof(StoredRow)) {
    StoredRow row{};
    std::memcpy(&row, rows.data() + at, sizeof row);
    if (row.answer >= texts.size())
      return Error(ErrorCode::invalid_data,
                   "the lookup results in the journal are corrupt. Hint: restore the state from a backup (on a server: "
                   "`varpulis restore`); without one, start with empty state: use a new state directory, or delete and "
                   "redeploy the pipeline");
    earlier_.emplace(Question{.position = read_epoch_ + row.position, .hash = row.hash}, texts[row.answer]);
  }
  return {};
}

void AnswerJournal::forget_before(std::uint64_t position) {
  if (!has_earlier_) return;
  const MutexLock lock(mutex_);
  // The reader keeps up although no operator asks: checkpoints let the journal drop what lies behind.
  read_up_to(position);
  earlier_.erase(earlier_.begin(), earlier_.lower_bound({.position = position, .hash = 0}));
  has_earlier_ = reader_ != nullptr || !earlier_.empty();
}

void AnswerJournal::forget_all() {
  const MutexLock lock(mutex_);
  reader_.reset();
  earlier_.clear();
  has_earlier_ = false;
}

bool AnswerJournal::has(const Question& question) {
  const MutexLock lock(mutex_);
  read_up_to(question.position);
  return earlier_.contains(question);
}

std::optional<std::string> AnswerJournal::take(const Question& question) {
  const MutexLock lock(mutex_);
  read_up_to(question.position);
  const auto first = earlier_.lower_bound(question);
  if (first == earlier_.end() || first->first != question) return std::nullopt;
  return *earlier_.extract(first).mapped();
}

void AnswerJournal::add(const Answers& answers) {
  if (!options_.keeps) return;
  std::string rows;
  rows.reserve(answers.rows.size() * sizeof(StoredRow));
  for (const Answers::Row& each : answers.rows) {
    const StoredRow row{.hash = each.question.hash,
                        .position = static_cast<std::uint32_t>(each.question.position - answers.first_position),
                        .answer = each.answer};
    rows.append(reinterpret_cast<const char*>(&row), sizeof row);
  }
  state::SnapshotWriter to;
  to.put(answers.first_position);
  to.put(rows);
  for (const std::string& text : answers.texts) to.put(text);
  const MutexLock lock(mutex_);
  const Result<std::optional<std::uint64_t>> appended = journal_.append(answers_entry, to.bytes());
  if (!appended) failure_ = appended.error();
  else if (!*appended) lacks_some_ = true;
  has_unsafe_.store(true, std::memory_order_release);
}

bool AnswerJournal::make_safe() {
  const MutexLock lock(mutex_);
  if (failure_ || lacks_some_) return false;
  if (const Result<void> synced = journal_.sync(); !synced) {
    failure_ = synced.error();
    return false;
  }
  has_unsafe_ = false;
  return true;
}

void AnswerJournal::note_checkpoint() {
  const MutexLock lock(mutex_);
  lacks_some_ = false;
}

Result<void> AnswerJournal::check() const {
  const MutexLock lock(mutex_);
  if (failure_) return *failure_;
  return {};
}

}  // namespace varpulis::live
