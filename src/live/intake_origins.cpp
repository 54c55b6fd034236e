// Where bad records and late events came from. Little is noted of each message: its batch is looked through once more.
#include <functional>

#include "codec/utf8.h"
#include "data/text.h"
#include "live/intake.h"
#include "live/message_lines.h"
#include "live/message_members.h"

namespace varpulis::live {

std::unique_ptr<codec::BadRecords> Intake::with_origins(codec::BadRecords& to) {
  struct Placed final : codec::BadRecords {
    Placed(Intake& given_intake, codec::BadRecords& given_to) : intake(given_intake), to(given_to) {}
    void add(const codec::BadRecord& record) override {
      codec::BadRecord placed = record;
      const std::string origin =
          intake.lines_.empty() ? std::string() : intake.origin_of(intake.lines_.front(), record.raw);
      placed.origin = origin;
      if (intake.options_.dead_letters == nullptr || intake.lines_.empty()) return to.add(placed);
      const Lines& lines = intake.lines_.front();
      intake.options_.dead_letters->add_input(placed,
                                              {.entry = lines.number, .index = offset_in_batch(lines, record.raw)});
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
  if (static_cast<std::uint64_t>(std::ranges::count(rest, '\n')) != found->count) return origin_of(found->lines, {});
  for (std::uint64_t before = position - found->first; before > 0; --before) rest.remove_prefix(rest.find('\n') + 1);
  return origin_of(found->lines, rest.substr(0, rest.find('\n')));
}

/// Of a part of these lines; records come in their order, so that many of them cost no more than one. Empty: it is not known.
std::string Intake::origin_of(const Lines& lines, std::string_view record) {
  if (!lines.batch || lines.origin == nullptr || lines.origin->type == nullptr) return {};
  const std::string& text = *static_cast<const std::string*>(lines.owner.get());
  std::string origin = "\"connector\": ";
  data::append_json_text(origin, lines.origin->connector);
  if (std::less<>()(record.data(), text.data()) || !std::less<>()(record.data(), text.data() + text.size())) return origin;

  const auto at = static_cast<std::size_t>(record.data() - text.data());
  if (search_.batch != lines.batch || at < search_.begin) search_ = {.batch = lines.batch, .rest = MessageBatchView::of(lines.batch->kind, lines.batch->bytes), .message = {}, .lines = {}};
  while (at >= search_.begin + search_.lines.size()) {
    search_.begin += search_.lines.size();
    search_.lines.clear();
    if (!search_.rest.next(search_.message)) return origin;
    const catalog::SourceMessage& message = search_.message;
    const std::size_t copies = types_among(types_of_topic(*lines.origin, message.topic), message.payload).size();
    for (std::size_t i = 0; i < copies; ++i) append_message(search_.lines, message.payload, members_of(message));
  }
  // Another version of the program can have asked for other fields in between.
  if (std::string_view(search_.lines).substr(at - search_.begin, record.size()) != record) return origin;
  if (!search_.message.topic.empty() && codec::is_utf8(search_.message.topic)) {
    origin += ", \"topic\": ";
    data::append_json_text(origin, search_.message.topic);
  }
  if (!search_.message.members.empty()) append_members(origin.append(", "), search_.message.members);
  return origin;
}

}  // namespace varpulis::live
