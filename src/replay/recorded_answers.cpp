#include "replay/recorded_answers.h"

#include "data/amount.h"
#include "data/fingerprint.h"
#include "state/snapshot.h"

namespace varpulis::replay {
namespace {

constexpr std::uint32_t answer_program = 2;  // the events are those of program 1
enum AnswerEntry : std::uint8_t { begin_entry = 1, answer_entry = 2 };

std::string name_of(std::size_t lookup, const data::Value& key) {
  state::SnapshotWriter name;
  name.put(std::uint64_t{lookup});
  name.put(data::without_number(key));
  return name.take();
}

class CountedFrom final : public catalog::RecordedAnswers {
 public:
  CountedFrom(std::uint64_t position, std::shared_ptr<const catalog::RecordedAnswers> answers) : position_(position), answers_(std::move(answers)) {}
  [[nodiscard]] catalog::LookupAnswer find(std::size_t lookup, std::uint64_t position, const data::Value& key) const override {
    return answers_->find(lookup, position_ + position, key);
  }

 private:
  std::uint64_t position_;
  std::shared_ptr<const catalog::RecordedAnswers> answers_;
};

}  // namespace

Result<void> AnswerRecorder::begin(journal::Journal& journal) {
  VARPULIS_TRY([[maybe_unused]] const auto appended, journal.append(answer_program, begin_entry, {}));
  return journal.write();
}

void AnswerRecorder::answered(std::size_t lookup, std::uint64_t position, const data::Value& key, const catalog::LookupAnswer& answer) {
  state::SnapshotWriter text;
  text.put(static_cast<std::uint64_t>(answer.outcome));
  text.put(data::Value::map(answer.fields));
  text.put(answer.cause);
  text.put(answer.latency_ms);
  const std::string name = name_of(lookup, key);
  std::string mark = data::fingerprint(text.bytes());
  const MutexLock lock(mutex_);
  if (last_.size() >= keys_max) last_.clear();
  if (std::string& last = last_[name]; last == mark) return;
  else last = std::move(mark);
  state::SnapshotWriter head;
  head.put(position);
  const std::string_view parts[] = {head.bytes(), name, text.bytes()};
  const auto appended = journal_.append(answer_program, answer_entry, parts);
  if (!outcome_) return;
  if (!appended) outcome_ = appended.error();
  else if (!*appended)
    outcome_ = Error(ErrorCode::io,
                     "no space left for lookup results in the recording. Hint: free disk space and record again");
  else outcome_ = journal_.write();
}

Result<void> AnswerRecorder::outcome() const {
  const MutexLock lock(mutex_);
  return outcome_;
}

Result<std::shared_ptr<AnswerPlayer>> AnswerPlayer::open(journal::Journal& journal) {
  if (journal.next_number(answer_program) <= 1) return std::shared_ptr<AnswerPlayer>();
  auto player = std::make_shared<AnswerPlayer>();
  VARPULIS_TRY(journal::Journal::Reader reader, journal.read(answer_program, 1));
  for (;;) {
    VARPULIS_TRY(const std::optional<journal::Entry> entry, reader.next());
    if (!entry) return player;
    if (entry->kind != answer_entry) continue;
    state::SnapshotReader from(entry->bytes);
    std::uint64_t position = 0, lookup = 0, outcome = 0;
    data::Value key, fields;
    catalog::LookupAnswer answer;
    VARPULIS_CHECK(from.get(position));
    VARPULIS_CHECK(from.get(lookup));
    VARPULIS_CHECK(from.get(key));
    VARPULIS_CHECK(from.get(outcome));
    VARPULIS_CHECK(from.get(fields));
    VARPULIS_CHECK(from.get(answer.cause));
    VARPULIS_CHECK(from.get(answer.latency_ms));
    answer.outcome = static_cast<catalog::LookupAnswer::Outcome>(outcome);
    answer.fields = fields.as_map();
    player->answers_[name_of(lookup, key)].insert_or_assign(position, std::move(answer));
  }
}

catalog::LookupAnswer AnswerPlayer::find(std::size_t lookup, std::uint64_t position, const data::Value& key) const {
  const auto found = answers_.find(name_of(lookup, key));
  if (found == answers_.end())
    return {.outcome = catalog::LookupAnswer::Outcome::failed,
            .fields = {},
            .cause = "the recording contains no lookup result for this key"};
  const auto after = found->second.upper_bound(position);
  // A changed program may ask earlier than the one that was recorded.
  return after == found->second.begin() ? after->second : std::prev(after)->second;
}

std::shared_ptr<const catalog::RecordedAnswers> counted_from(std::uint64_t position, std::shared_ptr<const catalog::RecordedAnswers> answers) {
  if (answers == nullptr || position == 0) return answers;
  return std::make_shared<CountedFrom>(position, std::move(answers));
}

}  // namespace varpulis::replay
