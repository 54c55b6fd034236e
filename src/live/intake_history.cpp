// Uploaded history. A part is judged when it is decoded, so that recovery and a standby reach the same decisions.
#include <algorithm>

#include "live/backfill.h"
#include "live/intake.h"
#include "live/message_lines.h"

namespace varpulis::live {

bool Intake::is_backfilling() const { return options_.backfill != nullptr && options_.backfill->is_active(); }

void Intake::open_history(MessageBatchView batch, HistoryPart part, std::uint64_t number) {
  std::string text;
  for (catalog::SourceMessage message; batch.next(message);) append_message(text, message.payload, {});
  if (text.empty()) return;
  Type& type = *types_[type_named("(history)")];
  type.decoding.declared_times.clear();  // the client has applied them
  add_lines(type, std::move(text), EventTime{batch.arrival}, EventTime{batch.arrival});
  lines_.back().number = number;
  lines_.back().history = std::make_shared<const HistoryPart>(std::move(part));
}

Result<void> Intake::decode_history(data::EpochBuilder& builder, std::size_t positions_max) {
  const auto lines_of = [](std::string_view text) {
    return static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
  };
  const Lines begin = lines_.front();  // keeps the text alive
  // Counting the rest of a part for each small epoch would take quadratic time.
  const bool is_counted = begin.number > 0 && next_record_.entry == begin.number;
  const std::uint64_t count = is_counted ? next_record_.left : lines_of(begin.text);
  Backfill* const backfill = options_.backfill;
  const bool was_active = is_backfilling();
  const std::optional<std::uint64_t> known =
      backfill == nullptr ? std::optional<std::uint64_t>(0) : backfill->admit(*begin.history, count);
  const std::uint64_t skipped = known && begin.history->kind == HistoryPart::Kind::events ? *known : count;
  Lines& lines = lines_.front();
  lines.repeats = {.events = known.value_or(0), .is_conflict = !known};
  for (std::uint64_t i = 0; i < skipped; ++i) lines.text.remove_prefix(lines.text.find('\n') + 1);
  const std::size_t before = builder.positions();
  VARPULIS_CHECK(decode(builder, positions_max));
  const bool has_rest = !lines_.empty() && lines_.front().history == begin.history;
  const std::uint64_t used =
      has_rest ? lines_of(begin.text.substr(0, begin.text.size() - lines_.front().text.size())) : count;
  next_record_ = {.entry = begin.number, .left = count - used};
  if (backfill != nullptr) backfill->note_decoded(used - skipped, builder.positions() > before);
  return was_active && has_started_ ? start() : Result<void>();
}

}  // namespace varpulis::live
