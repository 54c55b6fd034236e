#include "server/event_json.h"

#include <algorithm>
#include <optional>

#include "codec/input.h"
#include "codec/json_scanner.h"
#include "codec/utf8.h"
#include "data/text.h"

namespace varpulis::server {
namespace {

/// Goes through the members of objects.
class Reader {
 public:
  explicit Reader(const char* begin) : scanner_(limits_, counts_) { scanner_.at = begin; }

  /// Calls use(name, value) for each member, both as they are written, the name without quotes. False: this is no object.
  template <typename Use>
  bool members(Use use) {
    return sequence('{', '}', [&] {
      if (*scanner_.at != '"') return scanner_.fail("expected the name of a member");
      ++scanner_.at;
      codec::JsonScanner::Text name;
      if (!scanner_.text(name)) return false;
      const std::string kept(name.view);
      scanner_.skip_space();
      if (*scanner_.at != ':') return scanner_.fail("expected `:`");
      ++scanner_.at;
      std::string_view value;
      if (!this->value(value)) return false;
      use(std::string_view(kept), value);
      return true;
    });
  }
  template <typename Use>
  bool elements(Use use) {
    return sequence('[', ']', [&] {
      std::string_view value;
      if (!this->value(value)) return false;
      use(value);
      return true;
    });
  }
  bool at_end(const char* end) {
    scanner_.skip_space();
    return scanner_.at >= end;
  }
  [[nodiscard]] std::string_view error() const { return scanner_.error().empty() ? "expected a JSON object" : scanner_.error(); }

 private:
  bool value(std::string_view& out) {
    scanner_.skip_space();
    const char* const begin = scanner_.at;
    if (!scanner_.skip_value()) return false;
    out = {begin, static_cast<std::size_t>(scanner_.at - begin)};
    return true;
  }
  template <typename One>
  bool sequence(char open, char close, One one) {
    scanner_.skip_space();
    if (*scanner_.at != open) return false;
    ++scanner_.at;
    scanner_.skip_space();
    if (*scanner_.at == close) return ++scanner_.at, true;
    for (;;) {
      scanner_.skip_space();
      if (!one()) return false;
      scanner_.skip_space();
      const char next = *scanner_.at;
      if (next != ',' && next != close) return scanner_.fail(open == '{' ? "expected `,` or `}`" : "expected `,` or `]`");
      ++scanner_.at;
      if (next == close) return true;
    }
  }

  codec::EventLimits limits_;
  codec::ReadCounts counts_;
  codec::JsonScanner scanner_;
};

Error wrong(std::string_view why) { return Error(ErrorCode::invalid_data, fmt::format("Invalid request body: {}", why)); }

/// Makes a body readable for the scanner: one line, with room behind it.
Result<std::size_t> prepare(std::string& body) {
  if (!codec::is_utf8(body)) return wrong("it is not in UTF-8");
  // Between the tokens of JSON a blank is as good as a line end.
  std::ranges::replace(body, '\n', ' ');
  const std::size_t size = body.size();
  body += '\n';
  body.append(codec::Input::padding, '\0');
  return size;
}

Result<std::string> event_of(std::string_view object) {
  std::string_view type, fields, time;
  bool is_flat = true;
  Reader reader(object.data());
  const bool is_object = reader.members([&](std::string_view name, std::string_view value) {
    if (name == "event_type") type = value;
    else if (name == "fields" && value.starts_with('{')) fields = value;
    else if (name == "timestamp") time = value;
    is_flat = is_flat && fields.empty();
  });
  if (!is_object) return wrong(reader.error());
  if (type.empty()) return wrong("missing field `event_type`");
  if (!type.starts_with('"')) return wrong("`event_type` is a text");
  if (is_flat) return std::string(object);
  std::string event = fmt::format("{{\"event_type\": {}, ", type);
  if (!time.empty()) event += fmt::format("\"timestamp\": {}, ", time);
  return event + fmt::format("\"data\": {}}}", fields);
}

}  // namespace

Result<std::string> event_of_body(std::string& body) {
  VARPULIS_TRY(const std::size_t size, prepare(body));
  Reader reader(body.data());
  if (!reader.members([](std::string_view, std::string_view) {})) return wrong(reader.error());
  if (!reader.at_end(body.data() + size)) return wrong("something follows the event");
  return event_of(std::string_view(body).substr(0, size));
}

Result<EventList> events_of_body(std::string& body) {
  VARPULIS_TRY(const std::size_t size, prepare(body));
  std::string_view events;
  Reader reader(body.data());
  const bool is_object = reader.members([&](std::string_view name, std::string_view value) {
    if (name == "events") events = value;
  });
  if (!is_object) return wrong(reader.error());
  if (!reader.at_end(body.data() + size)) return wrong("something follows the object");
  if (!events.starts_with('[')) return wrong("`events` is a list of events");
  EventList list;
  std::size_t number = 0;
  static_cast<void>(Reader(events.data()).elements([&](std::string_view element) {
    ++number;
    if (Result<std::string> event = event_of(element)) list.events.push_back(std::move(*event));
    else list.errors.push_back(fmt::format("event {}: {}", number, event.error().message()));
  }));
  return list;
}

std::string output_events(std::string_view results) {
  // The scanner reads some bytes ahead.
  std::string padded;
  padded.reserve(results.size() + codec::Input::padding);
  padded.append(results).append(codec::Input::padding, '\0');
  results = std::string_view(padded).substr(0, results.size());
  std::string list = "[";
  while (!results.empty()) {
    const std::string_view line = results.substr(0, results.find('\n') + 1);
    results.remove_prefix(line.size());
    std::string_view fields, own_type;
    std::size_t type_begin = 0, type_size = 0;
    if (list.size() > 1) list += ", ";
    list += '{';
    static_cast<void>(Reader(line.data()).members([&](std::string_view name, std::string_view value) {
      if (list.back() != '{') list += ", ";
      if (name == "data") fields = value;
      list += fmt::format("\"{}\": ", name == "data" ? "fields" : name);
      if (name == "event_type") type_begin = list.size(), type_size = value.size();
      list += value;
    }));
    static_cast<void>(Reader(fields.data()).members([&](std::string_view name, std::string_view value) {
      if (name == "event_type" && value.starts_with('"')) own_type = value;
      if (name == "event_type" || name == "fields" || name == "timestamp") return;
      list += ", ";
      data::append_json_text(list, name);
      list += ": ";
      list += value;
    }));
    if (!own_type.empty()) list.replace(type_begin, type_size, own_type);
    list += '}';
  }
  return list + "]";
}

}  // namespace varpulis::server
