#include "server/event_json.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "codec/json_special.h"
#include "codec/padding.h"
#include "codec/utf8.h"
#include "formats/shared/text/known_layouts.h"
#include "server/event_layout.h"
#include "server/event_run.h"

namespace varpulis::server {
namespace {

Error wrong(std::string_view why) { return {ErrorCode::invalid_data, fmt::format("Invalid request body: {}", why)}; }

Error wrong_event_body(std::string_view why) {
  return wrong(fmt::format("{}. Hint: send one event, such as {}, or use the batch route for several", why,
                           R"({"event_type": "T", "fields": {"v": 1}})"));
}

Error wrong_batch_body(std::string_view why) {
  return wrong(fmt::format("{}. Hint: send a batch such as {}", why,
                           R"({"events": [{"event_type": "T", "fields": {"v": 1}}]})"));
}

/// Makes a body readable for a cursor, and gives its end.
Result<const char*> prepare(std::string& body) {
  if (!codec::is_ascii(body) && !codec::is_utf8(body)) return wrong("not valid UTF-8");
  // Between the tokens of JSON a blank is as good as a line end.
  for (std::size_t at = body.find('\n'); at != std::string::npos; at = body.find('\n', at + 1)) body[at] = ' ';
  const std::size_t size = body.size();
  codec::pad(body);
  return body.data() + size;
}

bool take_apart(JsonCursor& cursor, EventParts& parts) {
  const char* const begin = cursor.at();
  parts = {};
  const bool is_object = cursor.members([&](std::string_view name, std::string_view value) {
    if (name == "event_type") parts.type = value;
    else if (name == "fields" && value.starts_with('{')) parts.fields = value;
    else if (name == "timestamp") parts.time = value;
    else if (name == "id") parts.id = value;
    else parts.has_others = true;
  });
  parts.whole = {begin, cursor.at()};
  return is_object;
}

/// Why it is no event; empty: it is one.
std::string_view flaw_of(const EventParts& parts) {
  if (parts.type.empty()) return "missing field `event_type`";
  switch (parts.type.front()) {
    case '"': return {};
    case '{': return "field `event_type` must be a string, got an object";
    case '[': return "field `event_type` must be a string, got an array";
    case 't':
    case 'f': return "field `event_type` must be a string, got a boolean";
    case 'n': return "field `event_type` must be a string, got null";
    default: return "field `event_type` must be a string, got a number";
  }
}

/// Collects the events of a body.
class ListWriter {
 public:
  explicit ListWriter(std::size_t body_bytes) : body_bytes_(body_bytes) {}

  [[gnu::always_inline]] void add(const EventParts& parts) {
    if (parts.fields.empty()) return list.events.push_back(parts.whole);
    if (!parts.id.empty() && parts.id != "null") list.ids.push_back({.event = list.events.size(), .id = parts.id});
    if (!list.rewritten) {
      // An event grows by four bytes at most, and had more than 24.
      list.rewritten = std::make_unique_for_overwrite<char[]>(body_bytes_ + body_bytes_ / 4 + copy_width);
      at_ = list.rewritten.get();
    }
    char* to = copy(put(at_, R"({"event_type": )"), parts.type);
    if (!parts.time.empty()) to = copy(put(to, R"(, "timestamp": )"), parts.time);
    to = copy(put(to, R"(, "data": )"), parts.fields);
    if (!parts.id.empty() || parts.has_others) *to++ = live::RequestKeys::content_end;
    if (!parts.id.empty()) to = copy(put(to, R"(,"id":)"), parts.id);
    if (parts.has_others) to = put_others(to, parts.whole);
    *to++ = '}';
    list.events.emplace_back(at_, to);
    at_ = to;
  }

  EventList list;

 private:
  static constexpr std::size_t copy_width = 32;
  static_assert(copy_width <= codec::Input::padding);

  [[gnu::always_inline]] static char* put(char* to, std::string_view literal) {
    std::memcpy(to, literal.data(), literal.size());
    return to + literal.size();
  }
  /// Copies a part of the body in whole blocks, which is faster for short parts. Both buffers are padded.
  [[gnu::always_inline]] static char* copy(char* to, std::string_view part) {
    for (std::size_t at = 0; at < part.size(); at += copy_width) std::memcpy(to + at, &part[at], copy_width);
    return to + part.size();
  }

  /// The members beside `fields`, except those that would change the type, the time or the fields of the event.
  [[gnu::noinline]] static char* put_others(char* to, std::string_view object) {
    JsonCursor cursor(object);
    const char* behind = object.data();  // the previous member
    [[maybe_unused]] const bool is_object = cursor.members([&](std::string_view name, std::string_view value) {
      const char* const end = value.data() + value.size();
      const char* const begin = std::find(std::exchange(behind, end), end, '"');
      const codec::Special special = codec::classify(name);
      if (name == "fields" || name == "id" || codec::is_envelope_member(special) || codec::rank_of(special) >= 0)
        return;
      to = copy(put(to, ","), {begin, end});
    });
    return to;
  }

  std::size_t body_bytes_;
  char* at_ = nullptr;
};

/// Reads the list at the cursor.
class BatchReader {
 public:
  BatchReader(JsonCursor& cursor, const char* end, bool fast_paths)
      : cursor_(cursor), end_(end), fast_paths_(fast_paths), writer_(static_cast<std::size_t>(end - cursor.at())) {}

  /// False: it is no JSON.
  [[nodiscard]] bool read(EventList& list) {
    const bool is_list = cursor_.list([this] {
      const bool is_json = read_element();
      previous_end_ = cursor_.at();
      return is_json;
    });
    if (!is_list) return false;
    list = std::move(writer_.list);
    list.scanned = run_.take_scanned();
    return true;
  }

 private:
  static constexpr std::size_t learnt_from = 4;  // fewer events are read before it would pay

  bool read_element() {
    ++number_;
    if (*cursor_.at() != '{') {
      reject("expected a JSON object");
      std::string_view text;
      return cursor_.value(text);
    }
    EventParts& parts = parts_;
    const char* const begin = cursor_.at();
    const auto fits = [&](EventLayout& layout) { return layout.take_apart(begin, end_, of_values_, parts); };
    if (layouts_.find_if(fits) != nullptr) {
      cursor_.go_to(begin + parts.whole.size());
    } else {
      if (!take_apart(cursor_, parts)) return false;
      learn(parts.whole);
    }
    if (const std::string_view flaw = flaw_of(parts); !flaw.empty()) reject(flaw);
    else add_with_run(parts);
    return true;
  }
  void add_with_run(EventParts& parts) {
    writer_.add(parts);
    if (!fast_paths_) return;
    cursor_.go_to(run_.read(previous_end_, parts, writer_.list.events.size(), [this](const EventParts& next) {
      ++number_;
      writer_.add(next);
    }));
  }
  void learn(std::string_view object) {
    if (!fast_paths_ || number_ < learnt_from || !layouts_.wants_more()) return;
    if (std::optional<EventLayout> layout = EventLayout::of(object)) layouts_.add(std::move(*layout));
  }
  void reject(std::string_view why) {
    writer_.list.errors.push_back(fmt::format("event {}: {}", number_, wrong(why).message()));
  }

  JsonCursor& cursor_;
  JsonCursor of_values_;  // its errors say only that a layout does not fit
  const char* end_;
  bool fast_paths_;
  EventParts parts_;  // reused, because clearing it for each event is measurable
  ListWriter writer_;
  codec::KnownLayouts<EventLayout> layouts_;
  EventRun run_;
  const char* previous_end_ = nullptr;  // of the last element
  std::size_t number_ = 0;
};

}  // namespace

Result<EventList> event_of_body(std::string& body) {
  VARPULIS_TRY(const char* const end, prepare(body));
  JsonCursor cursor(body);
  EventParts parts;
  if (!take_apart(cursor, parts)) return wrong_event_body(cursor.error());
  if (!cursor.is_at(end))
    return wrong("unexpected data after the event. Hint: send one event per request, or use the batch route");
  if (const std::string_view flaw = flaw_of(parts); !flaw.empty()) return wrong(flaw);
  ListWriter writer(parts.whole.size());
  writer.add(parts);
  return std::move(writer.list);
}

Result<EventList> events_of_body(std::string& body, bool fast_paths) {
  VARPULIS_TRY(const char* const end, prepare(body));
  JsonCursor cursor(body);
  EventList list;
  bool has_list = false;
  const bool is_object = cursor.object([&](std::string_view name) {
    const char* const value = cursor.at();
    if (name == "events") {
      has_list = *value == '[' && BatchReader(cursor, end, fast_paths).read(list);
      if (has_list) return true;
      cursor.go_to(value);  // the scanner says what is wrong with it
    }
    std::string_view text;
    return cursor.value(text);
  });
  if (!is_object) return wrong_batch_body(cursor.error());
  if (!cursor.is_at(end)) return wrong("unexpected data after the JSON object");
  if (!has_list) return wrong_batch_body("field `events` is missing or is not an array");
  return list;
}

}  // namespace varpulis::server
