#include "live/decode/record_origins.h"

#include <algorithm>
#include <functional>

#include "codec/utf8.h"
#include "data/text.h"
#include "live/message_lines.h"
#include "live/message_members.h"

namespace varpulis::live {
namespace {

/// None: the record was copied.
std::optional<std::size_t> offset_in(const RecordText& text, std::string_view record) {
  const char* const begin = text.lines.data();
  const bool is_inside =
      !std::less<>()(record.data(), begin) && std::less<>()(record.data(), begin + text.lines.size());
  return is_inside ? std::optional(static_cast<std::size_t>(record.data() - begin)) : std::nullopt;
}

}  // namespace

void RecordOrigins::add(const codec::BadRecord& record) {
  if (current_ == nullptr) return options_.input.bad_records->add(record);
  const std::string origin = origin_of(*current_->text(), current_->runs().front().input, record.raw, current_->search);
  codec::BadRecord placed = record;
  placed.origin = origin;
  if (options_.dead_letters == nullptr) options_.input.bad_records->add(placed);
  else options_.dead_letters->add_input(placed, letter_origin(record.raw));
}

/// Independent of epochs and checkpoints.
codec::LetterOrigin RecordOrigins::letter_origin(std::string_view record) const {
  constexpr unsigned line_bits = 24;
  const std::string_view unread = current_->runs().front().text;
  const std::size_t unread_at = *offset_in(*current_->text(), unread);
  const std::size_t offset = offset_in(*current_->text(), record).value_or(unread_at);
  const std::uint64_t entry = current_->header.entry;
  if (!released_by_ || entry == 0) return {.entry = entry, .index = offset};
  // Recovery deduplicates only the letters of replayed entries. Offsets change when a checkpoint restores the batch.
  const std::uint64_t left = current_->records_left() - count_lines(unread.substr(0, offset - unread_at));
  return {.entry = *released_by_, .index = (entry << line_bits) + left};
}

std::string RecordOrigins::origin_at(std::uint64_t position) {
  const auto found =
      std::ranges::find_if(events_, [position](const Events& each) { return position - each.first < each.count; });
  if (found == events_.end()) return {};
  std::string_view rest = found->lines;
  // With bad records among the lines, only the connector is known.
  if (count_lines(rest) != found->count) return origin_of(*found->text, found->input, {}, search_);
  for (std::uint64_t before = position - found->first; before > 0; --before) rest.remove_prefix(rest.find('\n') + 1);
  return origin_of(*found->text, found->input, rest.substr(0, rest.find('\n')), search_);
}

/// Searches on from the last record, so that all records of a batch cost no more than one.
std::string RecordOrigins::origin_of(const RecordText& text, const InputSpec* input, std::string_view record,
                                     OriginSearch& search) {
  if (input == nullptr || input->is_api()) return {};
  std::string origin = "\"connector\": ";
  data::append_json_text(origin, input->connector);
  const std::optional<std::size_t> at = offset_in(text, record);
  if (!text.messages || !at) return origin;
  if (search.batch != text.messages || *at < search.begin)
    search = {.batch = text.messages, .rest = text.messages->view(), .message = {}, .lines = {}};
  const catalog::SourceMessage& message = search.message;
  while (*at >= search.begin + search.lines.size()) {
    search.begin += search.lines.size();
    search.lines.clear();
    if (!search.rest.next(search.message)) return origin;
    const std::size_t copies = types_.of_message(types_.of_topic(*input, message.topic), message.payload).size();
    for (std::size_t i = 0; i < copies; ++i) append_message(search.lines, message.payload, types_.members_of(message));
  }
  // A reload may have changed the members in between.
  if (std::string_view(search.lines).substr(*at - search.begin, record.size()) != record) return origin;
  if (!message.topic.empty() && codec::is_utf8(message.topic)) {
    origin += ", \"topic\": ";
    data::append_json_text(origin, message.topic);
  }
  if (!message.members.empty()) append_members(origin.append(", "), message.members);
  return origin;
}

}  // namespace varpulis::live
