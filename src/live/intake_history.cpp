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
  const std::shared_ptr<const HistoryPart> part = lines_.front().history;
  const auto lines_left = [&]() -> std::uint64_t {
    if (lines_.empty() || lines_.front().history != part) return 0;
    return static_cast<std::uint64_t>(std::ranges::count(lines_.front().text, '\n'));
  };
  Backfill* const backfill = options_.backfill;
  const bool was_active = is_backfilling();
  const std::uint64_t count = lines_left();
  const std::optional<std::uint64_t> known =
      backfill == nullptr ? std::optional<std::uint64_t>(0) : backfill->admit(*part, count);
  const std::uint64_t skipped = known && part->kind == HistoryPart::Kind::events ? *known : count;
  Lines& lines = lines_.front();
  lines.repeats = {.events = known.value_or(0), .is_conflict = !known};
  for (std::uint64_t i = 0; i < skipped; ++i) lines.text.remove_prefix(lines.text.find('\n') + 1);
  const std::size_t before = builder.positions();
  VARPULIS_CHECK(decode(builder, positions_max));
  if (backfill != nullptr) backfill->note_decoded(count - skipped - lines_left(), builder.positions() > before);
  return was_active && has_started_ ? start() : Result<void>();
}

}  // namespace varpulis::live
