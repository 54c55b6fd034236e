#include "live/message_batch.h"

#include <algorithm>
#include <cstring>

#include "base/assert.h"
#include "codec/byte_block.h"
#include "codec/input.h"
#include "live/peer_marks.h"
#include "live/request_batch.h"
#include "live/wait_list.h"

namespace varpulis::live {
namespace {

// What a message has anew, as bits.
constexpr unsigned new_topic = 1, new_time = 2, new_members = 4;
// In the first message only.
constexpr unsigned current_decoding = 8, guarded_times = 16, after_release_0_4 = 32;
constexpr unsigned current_rules = current_decoding | guarded_times | after_release_0_4;
constexpr unsigned active_connector = 64, active_part = 128;

/// Sources mostly hand over the very same topic with each message.
bool differ(std::string_view one, std::string_view other) {
  return one.size() != other.size() || (one.data() != other.data() && one != other);
}

/// Hands the bytes of a batch to `put`, piece by piece.
template <typename Put>
void spell(const MessageBatchView& head, std::span<const catalog::SourceMessage> messages, const Put& put) {
  const auto put_number = [&](auto number) { put(&number, sizeof number); };
  const auto put_text = [&](std::string_view text) {
    put_number(static_cast<std::uint32_t>(text.size()));
    if (!text.empty()) put(&text.front(), text.size());
  };
  put_number(head.arrival);
  for (const std::string_view text : {head.connector, head.part, head.place}) put_text(text);
  const unsigned rules = head.has_legacy_rules ? 0 : current_rules;
  const catalog::SourceMessage* before = &head.last;
  for (const catalog::SourceMessage& message : messages) {
    const unsigned news = (differ(message.topic, before->topic) ? new_topic : 0) |
                          (message.time != before->time ? new_time : 0) |
                          (differ(message.members, before->members) ? new_members : 0);
    put_number(static_cast<std::uint8_t>(news | (before == &head.last ? rules : 0)));
    if ((news & new_topic) != 0) put_text(message.topic);
    if ((news & new_time) != 0) put_number(message.time);
    if ((news & new_members) != 0) put_text(message.members);
    put_text(message.payload);
    before = &message;
  }
}

template <typename Number>
Number get(std::string_view& from) {
  Number number;
  // The journal has checked the bytes.
  VARPULIS_ASSERT(from.size() >= sizeof number);
  std::memcpy(&number, from.data(), sizeof number);
  from.remove_prefix(sizeof number);
  return number;
}

inline std::string_view get_text(std::string_view& from) {
  const auto size = get<std::uint32_t>(from);
  VARPULIS_ASSERT(from.size() >= size);
  const std::string_view text = from.substr(0, size);
  from.remove_prefix(size);
  return text;
}

/// The flags and the size that precede a payload.
constexpr std::size_t payload_header_bytes = 1 + sizeof(std::uint32_t);

/// Copies JSON, with spaces in place of line breaks. The ranges may overlap if `to` is at least a block before `json`.
void copy_as_line(std::string_view json, char* to) {
#if VARPULIS_HAS_BLOCKS
  if (constexpr std::size_t width = codec::block::size; json.size() >= width) {
    const auto copy_block = [&](std::size_t at) {
      const codec::block::Bytes bytes = codec::block::load(&json[at]);
      const codec::block::Bytes breaks = codec::block::is(bytes, '\n') | codec::block::is(bytes, '\r');
      codec::block::store(to + at, (bytes & ~breaks) | (codec::block::all(' ') & breaks));
    };
    for (std::size_t at = 0; at + width < json.size(); at += width) copy_block(at);
    return copy_block(json.size() - width);
  }
#endif
  for (const char c : json) *to++ = c == '\n' || c == '\r' ? ' ' : c;
}

}  // namespace

void MessageBatch::encode(std::string_view connector, std::int64_t arrival, const catalog::SourcePlace& place, std::span<const catalog::SourceMessage> messages) {
  const MessageBatchView head{.connector = connector,
                              .part = place.part,
                              .place = place.text,
                              .arrival = arrival,
                              .messages = {},
                              .has_legacy_rules = has_legacy_rules};
  std::size_t size = 0;
  spell(head, messages, [&size](const void* /*piece*/, std::size_t piece_size) { size += piece_size; });
  kind = messages_entry;
  bytes.resize(size);
  char* end = bytes.data();
  spell(head, messages, [&end](const void* piece, std::size_t piece_size) {
    std::memcpy(end, piece, piece_size);
    end += piece_size;
  });
}

MessageBatchView MessageBatch::view() const { return MessageBatchView::of(kind, bytes); }

void MessageBatch::set_arrival(std::int64_t arrival) { std::memcpy(bytes.data(), &arrival, sizeof arrival); }

void MessageBatch::set_activity(Activity activity) {
  if (activity == Activity::none) return;
  char& flags = bytes[bytes.size() - view().messages.size()];
  flags = static_cast<char>(static_cast<unsigned char>(flags) |
                            (activity == Activity::of_part ? active_part : active_connector));
}

MessageBatchView MessageBatchView::of(std::uint8_t kind, std::string_view bytes) {
  MessageBatchView view;
  view.kind = kind;
  view.arrival = get<std::int64_t>(bytes);
  view.connector = get_text(bytes);
  view.part = get_text(bytes);
  view.place = get_text(bytes);
  view.messages = bytes;
  view.has_legacy_rules =
      !bytes.empty() && (kind != messages_entry || (static_cast<unsigned char>(bytes.front()) & current_decoding) == 0);
  view.is_guarded =
      !bytes.empty() && !view.has_legacy_rules && (static_cast<unsigned char>(bytes.front()) & guarded_times) != 0;
  const bool is_current = view.is_guarded && (static_cast<unsigned char>(bytes.front()) & after_release_0_4) != 0;
  view.breaks_ties = is_current && !view.connector.empty();
  view.accepts_untimed_rows = !bytes.empty() && !is_current;
  if (const unsigned flags = view.is_guarded ? static_cast<unsigned char>(bytes.front()) : 0; flags >= active_connector)
    view.activity = (flags & active_part) != 0 ? Activity::of_part : Activity::of_connector;
  return view;
}

bool MessageBatchView::next(catalog::SourceMessage& message) {
  if (messages.empty()) return false;
  if (kind == messages_entry) {
    const unsigned news = get<std::uint8_t>(messages);
    if ((news & new_topic) != 0) last.topic = get_text(messages);
    if ((news & new_time) != 0) last.time = get<std::int64_t>(messages);
    if ((news & new_members) != 0) last.members = get_text(messages);
    message = last;
    message.payload = get_text(messages);
    return true;
  }
  message.topic = get_text(messages);
  message.payload = get_text(messages);
  if (kind == plain_messages_entry) return true;
  message.time = get<std::int64_t>(messages);
  message.members = get_text(messages);
  return true;
}

[[gnu::flatten]] std::size_t MessageBatchView::next_alike(std::string_view prefix, std::size_t bytes_max,
                                                          std::span<std::string_view> payloads) {
  std::uint64_t wanted = 0;  // prefixes are compared as one word
  if (kind != messages_entry || prefix.size() >= sizeof wanted) return 0;
  prefix.copy(reinterpret_cast<char*>(&wanted), sizeof wanted);
  const std::uint64_t mask = (std::uint64_t{1} << (8 * prefix.size())) - 1;
  std::size_t count = 0;
  for (std::string_view rest = messages; count < payloads.size() && !rest.empty(); messages = rest, ++count) {
    const unsigned news = get<std::uint8_t>(rest);
    if ((news & ~new_members) != 0) break;
    const std::string_view members = news == 0 ? last.members : get_text(rest);
    std::string_view payload = payloads[count] = get_text(rest);
    if (payload.size() < sizeof wanted || payload.size() > bytes_max || (get<std::uint64_t>(payload) & mask) != wanted)
      break;
    last.members = members;
  }
  return count;
}

MessageBatch request_batch(const catalog::SourcePlace& place, std::span<const std::string_view> events) {
  MessageBatch batch;
  batch.encode({}, 0, place, {});
  const std::size_t head_bytes = batch.bytes.size();
  std::size_t size = head_bytes;
  for (const std::string_view event : events) size += payload_header_bytes + event.size();
  batch.bytes.reserve(size + codec::Input::padding);  // the decoder reads the same buffer
  batch.bytes.resize(size);
  char* to = batch.bytes.data() + head_bytes;
  if (!events.empty()) *to = static_cast<char>(current_rules);
  for (const std::string_view event : events) {
    const auto event_bytes = static_cast<std::uint32_t>(event.size());
    std::memcpy(to + 1, &event_bytes, sizeof event_bytes);
    to = std::copy_n(event.begin(), event.size(), to + payload_header_bytes);
  }
  return batch;
}

[[gnu::flatten]] bool convert_to_lines(std::uint8_t kind, std::string& bytes) {
  if (kind != messages_entry) return false;
  const std::string_view messages = MessageBatchView::of(kind, bytes).messages;
  bool has_marks = false;
  for (std::string_view rest = messages; !rest.empty();) {
    if ((get<std::uint8_t>(rest) & ~current_rules) != 0) return false;
    const std::string_view payload = get_text(rest);
    if (!has_marks && payload.starts_with('{') && payload.ends_with('}')) continue;
    has_marks = is_request_mark(payload);
    if (!has_marks) return false;
  }
  // The head of the batch is longer than a block, and each line is shorter than its message.
  char* to = bytes.data();
  for (std::string_view rest = messages; !rest.empty();) {
    rest.remove_prefix(1);
    std::string_view payload = get_text(rest);
    if (has_marks && is_request_mark(payload)) payload.remove_prefix(1);
    copy_as_line(payload, to);
    to += payload.size();
    *to++ = '\n';
  }
  bytes.resize(static_cast<std::size_t>(to - bytes.data()));
  return true;
}

bool is_well_formed(std::uint8_t kind, std::string_view bytes) {
  if (kind == tick_entry) return bytes.size() == sizeof(std::int64_t);
  if (!has_messages(kind)) return kind >= plain_messages_entry && kind <= messages_entry;
  const auto skip = [&bytes](std::size_t size) {
    if (bytes.size() < size) return false;
    bytes.remove_prefix(size);
    return true;
  };
  const auto skip_text = [&] { return bytes.size() >= sizeof(std::uint32_t) && skip(get<std::uint32_t>(bytes)); };
  const auto skip_message = [&] {
    if (kind != messages_entry)
      return skip_text() && skip_text() &&
             (kind == plain_messages_entry || (skip(sizeof(std::int64_t)) && skip_text()));
    const unsigned news = get<std::uint8_t>(bytes);
    return ((news & new_topic) == 0 || skip_text()) && ((news & new_time) == 0 || skip(sizeof(std::int64_t))) &&
           ((news & new_members) == 0 || skip_text()) && skip_text();
  };
  const std::string_view entry = bytes;
  if (!skip(sizeof(std::int64_t)) || !skip_text() || !skip_text() || !skip_text()) return false;
  if (const auto batch = MessageBatchView::of(kind, entry); batch.connector == wait_list_connector)
    return bytes.empty() && WaitList::decode(batch.place);
  while (!bytes.empty()) {
    if (!skip_message()) return false;
  }
  return true;
}

}  // namespace varpulis::live
