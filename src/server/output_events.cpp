#include "server/output_events.h"

#include "codec/padding.h"
#include "data/text.h"
#include "data/value_types.h"
#include "server/json_cursor.h"

namespace varpulis::server {
namespace {

/// Whether one of these members may have the name of one that stands beside the type.
bool may_clash(std::string_view members) {
  for (std::size_t colon = members.find(':'); colon != std::string_view::npos; colon = members.find(':', colon + 1)) {
    const std::string_view before = members.substr(0, colon);
    if (before.ends_with(R"("event_type")") || before.ends_with(R"("fields")") || before.ends_with(R"("timestamp")"))
      return true;
  }
  return false;
}

/// Most results are put together of their own bytes. False: this one has to be taken apart.
bool append_copied(std::string& out, std::string_view line) {
  static constexpr std::string_view data = R"(, "data": {)";
  std::string_view head = line.substr(0, line.find('{', 1) + 1);
  if (!head.ends_with(data) || !line.ends_with("}}")) return false;
  const std::string_view members = line.substr(head.size(), line.size() - head.size() - 2);
  if (may_clash(members)) return false;
  head.remove_suffix(data.size());
  out.append(head).append(R"(, "fields": {)").append(members);
  if (members.empty()) out += "}}";
  else out.append("}, ").append(members) += '}';
  return true;
}

/// A field `event_type` that is a text becomes the type; other fields of such names stand in `fields` alone.
void append_parsed(std::string& out, std::string line) {
  codec::pad(line);
  std::string_view fields = "{}\n", own_type;
  std::size_t type_begin = 0, type_size = 0;
  out += '{';
  static_cast<void>(JsonCursor(line).members([&](std::string_view name, std::string_view value) {
    if (out.back() != '{') out += ", ";
    if (name == "data") fields = value;
    out += fmt::format(R"("{}": )", name == "data" ? "fields" : name);
    if (name == "event_type") type_begin = out.size(), type_size = value.size();
    out += value;
  }));
  static_cast<void>(JsonCursor(fields).members([&](std::string_view name, std::string_view value) {
    if (name == "event_type" && value.starts_with('"')) own_type = value;
    if (name == "event_type" || name == "fields" || name == "timestamp") return;
    out += ", ";
    data::append_json_text(out, name);
    out.append(": ").append(value);
  }));
  if (!own_type.empty()) out.replace(type_begin, type_size, own_type);
  out += '}';
}

}  // namespace

void append_output_events(std::string& out, std::string_view results, std::span<const std::string> type_members) {
  out += '[';
  for (std::string_view separator; !results.empty(); separator = ", ") {
    const std::string_view line = results.substr(0, results.find('\n'));
    results.remove_prefix(std::min(results.size(), line.size() + 1));
    out += separator;
    if (!append_copied(out, line)) append_parsed(out, std::string(line));
    if (type_members.empty()) continue;
    if (!type_members.front().empty()) out.insert(out.size() - 1, ", " + type_members.front());
    type_members = type_members.subspan(1);
  }
  out += ']';
}

std::string types_member(const data::Map& fields) {
  const JsonObject types = data::types_json(fields);
  const std::string_view name = fields.find("types") == nullptr ? "types" : "_types";
  return types.empty() || fields.find(name) != nullptr ? std::string() : fmt::format(R"("{}": {})", name, types.text());
}

}  // namespace varpulis::server
