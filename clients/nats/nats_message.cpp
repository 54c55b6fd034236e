#include "clients/nats/nats_message.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>

#include <nlohmann/json.hpp>

namespace varpulis::clients {
namespace {

struct Free {
  void operator()(const char** list) const { std::free(static_cast<void*>(list)); }
};
using Texts = std::unique_ptr<const char*[], Free>;

std::string quoted(const char* text) { return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace); }

}  // namespace

std::string headers_of(natsMsg* message) {
  const char** list = nullptr;
  int count = 0;
  if (natsMsgHeader_Keys(message, &list, &count) != NATS_OK) return {};
  const Texts names(list);
  std::string object = "\"_headers\": {";
  for (int i = 0; i < count; ++i) {
    int values_count = 0;
    list = nullptr;
    if (natsMsgHeader_Values(message, names[static_cast<std::size_t>(i)], &list, &values_count) != NATS_OK) continue;
    const Texts values(list);
    if (object.back() != '{') object += ", ";
    object += quoted(names[static_cast<std::size_t>(i)]) + (values_count > 1 ? ": [" : ": ");
    for (int k = 0; k < values_count; ++k) object += (k > 0 ? ", " : "") + quoted(values[static_cast<std::size_t>(k)]);
    if (values_count > 1) object += "]";
  }
  return object + "}";
}

std::optional<JetStreamMark> mark_of(const natsMsg* message) {
  // $JS.ACK.[domain.account.]stream.consumer.deliveries.sequence.sequence of the consumer.time.pending[.random]
  constexpr std::size_t words_short = 9, words_long = 11;
  const char* const reply = natsMsg_GetReply(message);
  std::string_view rest = reply == nullptr ? "" : reply;
  if (!rest.starts_with("$JS.ACK.")) return std::nullopt;
  std::array<std::string_view, words_long> words;
  std::size_t count = 0;
  for (; count < words.size() && !rest.empty(); ++count) {
    words[count] = rest.substr(0, rest.find('.'));
    rest.remove_prefix(std::min(rest.size(), words[count].size() + 1));
  }
  if (count < words_short) return std::nullopt;
  const std::size_t first = count == words_long ? 6 : 4;
  const auto read = [&](std::size_t index, auto& number) { std::from_chars(words[index].data(), words[index].data() + words[index].size(), number); };
  JetStreamMark mark;
  read(first, mark.deliveries);
  read(first + 1, mark.sequence);
  read(first + 2, mark.consumer_sequence);
  read(first + 3, mark.time);
  read(first + 4, mark.pending);
  return mark;
}

void NatsBatch::add(NatsMessage message, std::int64_t time, std::string members) {
  const std::string_view kept = members.empty() ? std::string_view() : std::string_view(members_.emplace_back(std::move(members)));
  messages_.push_back({.payload = payload_of(message.get()), .topic = text(subject_of(message.get())), .time = time, .members = text(kept)});
  owners_.push_back(std::move(message));
}

}  // namespace varpulis::clients
