// Records that span several messages, and the silence that ends them.
#include <algorithm>

#include "codec/record_faults.h"
#include "formats/shared/log/log_format.h"
#include "live/intake.h"
#include "live/split_tracker.h"

namespace varpulis::live {

std::shared_ptr<const OpenRecords> Intake::copy_of_open_records() const {
  return open_records_.empty() ? nullptr : std::make_shared<const OpenRecords>(open_records_);
}

OpenRecords::Close Intake::closing_into(BatchLines& lines) {
  return [this, &lines](const OpenRecords::Key& key, const OpenRecords::Record& record, OpenRecords::Ending ending) {
    using enum OpenRecords::Ending;
    Type& type = *types_[type_of_key(key.type)];
    std::string& text = lines.of(origin_named(key.connector), &type, record.time);
    if (ending == too_long || ending == abandoned) {
      if (record.is_alone)
        MessageReader::append_bad(
            text, ending == too_long ? codec::record_fault::long_line : "this partial line was never completed",
            record.text);
      return;
    }
    type.reader.append_text(text, lines.parsed, record.text, record.members, record.is_alone);
    static constexpr std::string_view topic = "multiline-limit";
    if (ending != at_limit || !type.faults.wants(topic)) return;
    type.faults.tell(topic,
                     fmt::format("{}: a multiline record exceeds {} bytes; its remaining lines are separate events",
                                 key.connector, codec::multiline_bytes_max(type.decoding.limits)));
  };
}

void Intake::join_lines(Type& type, const OpenRecords::Key& key, std::string_view payload,
                        const OpenRecords::Record& of_message, BatchLines& lines) {
  const OpenRecords::Close close = closing_into(lines);
  std::string_view rest = type.reader.converted(payload);
  do {
    std::string_view text = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), text.size() + 1));
    if (text.ends_with('\r')) text.remove_suffix(1);
    OpenRecords::Record line = of_message;
    line.text = text;
    if (type.reading->words.is_multiline)
      open_records_.add_line(key, std::move(line), type.reader.begins_record(text), type.decoding.limits, close);
    else open_records_.add_container_line(key, std::move(line), type.decoding.limits, close);
  } while (!rest.empty());
}

/// Queues a batch that ends the records which have waited long enough, behind all messages that have arrived.
void Intake::note_silence(bool has_ended) {
  const MutexLock lock(mutex_);
  const std::int64_t now = arrivals_.at(clock_.date(), clock_.now());
  // A source that has just started, or that backpressure has paused, was not silent.
  static constexpr std::size_t backlog_share = 64;
  if (!silent_since_ || waiting_bytes_ + kept_bytes_ > pause_bytes() / backlog_share) silent_since_ = now;
  // Nor was a split that the merge has paused, and its record must not pass the queued events.
  if (splits_->is_holding() && splits_->has_backlog()) silent_since_ = now;
  if (splits_->is_holding() && !has_ended) return;
  if (is_silence_queued_ || (!has_ended && open_records_.due(*silent_since_) > now)) return;
  MessageBatch batch;
  batch.is_silence = is_silence_queued_ = true;
  batch.encode(silence_connector, now,
               {.part = {}, .text = std::string(has_ended ? final_silence_place : std::string_view())}, {});
  waiting_bytes_ += batch.bytes.size();
  waiting_.push_back(std::move(batch));
}

std::optional<std::int64_t> Intake::looks_at() const {
  static constexpr std::int64_t interval = 100 * ns_per_ms;
  const MutexLock lock(mutex_);
  const bool is_due = !open_records_.empty() || probation_ends_at_ ||
                      (sources_run_ && (splits_->is_waiting() || splits_->has_backlog()));
  return is_due && !options_.is_replay ? std::optional(clock_.now() + interval) : std::nullopt;
}

}  // namespace varpulis::live
