// Where bad records and late events came from. Little is noted of each message: its batch is looked through once more.
#include <functional>

#include "codec/utf8.h"
#include "data/text.h"
#include "live/intake_merge.h"
#include "live/message_lines.h"
#include "live/message_members.h"

namespace varpulis::live {

std::unique_ptr<codec::BadRecords> Intake::with_origins(codec::BadRecords& to) {
  struct Placed final : codec::BadRecords {
    Placed(Intake& given_intake, codec::BadRecords& given_to) : intake(given_intake), to(given_to) {}
    void add(const codec::BadRecord& record) override {
      QueuedBatch* const queued = intake.decoding_batch_;
      if (queued == nullptr && intake.lines_.empty()) return to.add(record);
      const Lines& lines = queued != nullptr ? queued->lines.front() : intake.lines_.front();
      const std::string origin =
          intake.origin_of(lines, record.raw, queued != nullptr ? queued->search : intake.search_);
      codec::BadRecord placed = record;
      placed.origin = origin;
      if (intake.options_.dead_letters == nullptr) return to.add(placed);
      codec::LetterOrigin letter{.entry = lines.number, .index = offset_in_batch(lines, record.raw)};
      if (queued != nullptr && lines.number > 0) letter = queued_origin(*queued, letter.index);
      intake.options_.dead_letters->add_input(placed, letter);
    }
    /// Recovery deduplicates only the letters of replayed entries, so this names the entry that released the record.
    /// The index counts lines, because offsets change when a checkpoint restores the batch.
    [[nodiscard]] codec::LetterOrigin queued_origin(const QueuedBatch& batch, std::uint64_t offset) const {
      constexpr unsigned line_bits = 24;
      const Lines& lines = batch.lines.front();
      const auto before = std::ranges::count(lines.text.substr(0, offset - offset_in_batch(lines, lines.text)), '\n');
      return {.entry = intake.number_,
              .index = (lines.number << line_bits) + batch.left() - static_cast<std::uint64_t>(before)};
    }
    /// Independent of epochs and checkpoints. A record that was copied is the first unread line.
    static std::uint64_t offset_in_batch(const Lines& lines, std::string_view raw) {
      const std::string& text = *static_cast<const std::string*>(lines.owner.get());
      const bool is_inside =
          !std::less<>()(raw.data(), text.data()) && std::less<>()(raw.data(), text.data() + text.size());
      return static_cast<std::uint64_t>((is_inside ? raw.data() : lines.text.data()) - text.data());
    }
    Intake& intake;
    codec::BadRecords& to;
  };
  return std::make_unique<Placed>(*this, to);
}

std::string Intake::origin_at(std::uint64_t position) {
  const auto found =
      std::ranges::find_if(decoded_, [position](const Decoded& each) { return position - each.first < each.count; });
  if (found == decoded_.end()) return {};
  std::string_view rest = found->lines.text;
  // With bad records among the lines it is not known which of them became this event, only their connector.
  if (static_cast<std::uint64_t>(std::ranges::count(rest, '\n')) != found->count)
    return origin_of(found->lines, {}, search_);
  for (std::uint64_t before = position - found->first; before > 0; --before) rest.remove_prefix(rest.find('\n') + 1);
  return origin_of(found->lines, rest.substr(0, rest.find('\n')), search_);
}

/// Of a part of these lines; records come in their order, so that many of them cost no more than one. Empty: it is not known.
std::string Intake::origin_of(const Lines& lines, std::string_view record, Search& search) {
  if (lines.origin == nullptr || lines.origin->type == nullptr) return {};
  const std::string& text = *static_cast<const std::string*>(lines.owner.get());
  std::string origin = "\"connector\": ";
  data::append_json_text(origin, lines.origin->connector);
  if (!lines.batch) return origin;
  if (std::less<>()(record.data(), text.data()) || !std::less<>()(record.data(), text.data() + text.size())) return origin;

  const auto at = static_cast<std::size_t>(record.data() - text.data());
  if (search.batch != lines.batch || at < search.begin)
    search = {.batch = lines.batch,
              .rest = MessageBatchView::of(lines.batch->kind, lines.batch->bytes),
              .message = {},
              .lines = {}};
  while (at >= search.begin + search.lines.size()) {
    search.begin += search.lines.size();
    search.lines.clear();
    if (!search.rest.next(search.message)) return origin;
    const catalog::SourceMessage& message = search.message;
    const std::size_t copies = types_among(types_of_topic(*lines.origin, message.topic), message.payload).size();
    for (std::size_t i = 0; i < copies; ++i) append_message(search.lines, message.payload, members_of(message));
  }
  // Another version of the program can have asked for other fields in between.
  if (std::string_view(search.lines).substr(at - search.begin, record.size()) != record) return origin;
  if (!search.message.topic.empty() && codec::is_utf8(search.message.topic)) {
    origin += ", \"topic\": ";
    data::append_json_text(origin, search.message.topic);
  }
  if (!search.message.members.empty()) append_members(origin.append(", "), search.message.members);
  return origin;
}

}  // namespace varpulis::live
