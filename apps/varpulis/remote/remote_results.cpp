#include "apps/varpulis/remote/remote_results.h"

#include "codec/json_answer.h"
#include "data/result_marks.h"
#include "data/text.h"
#include "formats/json/json_writer.h"
#include "formats/listing/listing_writer.h"

namespace varpulis::app {
namespace {

std::string text_of(const data::Map& map, std::string_view name) {
  const data::Value* const value = map.find(name);
  return value == nullptr ? std::string() : data::display(*value);
}

std::uint8_t marks_of(const data::Map& event) {
  std::uint8_t flags = 0;
  for (const data::ResultMark& mark : data::result_marks) {
    if (event.find(mark.name) != nullptr) flags |= mark.bit;
  }
  return flags;
}

}  // namespace

RemoteResults::RemoteResults(bool is_for_people, Session& session)
    : is_for_people_(is_for_people), session_(session), writer_(is_for_people ? codec::make_terminal_writer(session.out.is_colored()) : codec::make_json_lines_writer()) {}

void RemoteResults::take(std::string_view text) {
  rest_ += text;
  std::vector<connect::ServerSentEvent> events;
  events_.read(rest_, events);
  for (const connect::ServerSentEvent& event : events) show(event);
  session_.out.flush();
  session_.error.flush();
}

void RemoteResults::restart() {
  rest_.clear();
  events_.restart();
}

void RemoteResults::show(const connect::ServerSentEvent& event) {
  const Result<data::Map> data = codec::read_answer(event.data);
  if (!data)
    session_.error.write(fmt::format(
        "warning: cannot parse a message from the server: {}. Hint: use the same version of varpulis as the "
        "server\n",
        one_line(event.data)));
  else if (event.name == "alert") show_alert(*data);
  else if (event.name == "warning")
    session_.error.write(fmt::format("warning: {}: the pipeline emits results faster than this client reads them\n",
                                     one_line(text_of(*data, "warning"))));
  else show_row(*data);
}

void RemoteResults::show_row(const data::Map& event) {
  data::TypeBuilder& type = builder_.type(text_of(event, "event_type"));
  if (const data::Value* const fields = event.find("data"); fields != nullptr && fields->kind() == data::Kind::map) {
    for (const auto& [name, value] : fields->as_map().entries()) type.field(name)->value(type.row(), value);
  }
  builder_.end_event(type, parse_time(text_of(event, "timestamp")).value_or(EventTime()));
  data::Rows rows = builder_.finish().types.front();
  if (const std::uint8_t flags = marks_of(event); flags != 0) {
    auto keys = std::make_shared<data::Keys>(*rows.keys);
    keys->flags.resize(1, flags);
    rows.keys = std::move(keys);
  }
  std::string line;
  writer_->write(rows, 0, 1, line);
  session_.out.write(line);
}

void RemoteResults::show_alert(const data::Map& alert) {
  const std::string line = fmt::format("ALERT [{}] {}", text_of(alert, "stream"), text_of(alert, "message"));
  if (!is_for_people_) {
    session_.error.write(session_.error.shown(line) + "\n");
    return;
  }
  const bool is_colored = session_.out.is_colored();
  session_.out.write(fmt::format("{}  {}{}{}\n", session_.out.shown(text_of(alert, "timestamp")), is_colored ? "\x1b[1;31m" : "", session_.out.shown(line), is_colored ? "\x1b[0m" : ""));
}

}  // namespace varpulis::app
