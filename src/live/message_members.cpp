#include "live/message_members.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/base64.h"
#include "client/packed_members.h"
#include "codec/utf8.h"

namespace varpulis::live {
namespace {

using Json = nlohmann::ordered_json;

void append_dumped(std::string& to, const Json& value) {
  to += value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

void append_key(std::string& to, std::string_view key) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (!std::ranges::all_of(key, is_plain)) return append_dumped(to, key);
  to.append(1, '"').append(key).append(1, '"');
}

/// One that comes several times has a list.
void append_headers(std::string& to, std::string_view packed) {
  Json all = Json::object();
  while (!packed.empty()) {
    const std::string name(client::unpack_text(packed).value_or(""));
    const std::optional<std::string_view> value = client::unpack_text(packed);
    const Json text = value ? Json(*value) : Json();
    if (!all.contains(name)) all[name] = text;
    else if (all[name].is_array()) all[name].push_back(text);
    else all[name] = Json::array({all[name], text});
  }
  append_dumped(to, all);
}

}  // namespace

void append_members(std::string& to, std::string_view members, BinaryKeys binary_keys) {
  if (!members.starts_with(client::packed_members_mark)) {
    to += members;
    return;
  }
  members.remove_prefix(1);
  const auto partition = client::unpack_number<std::int32_t>(members);
  const auto offset = client::unpack_number<std::int64_t>(members);
  if (const std::optional<std::string_view> key = client::unpack_text(members)) {
    to += "\"_key\": ";
    if (binary_keys == BinaryKeys::encoded && !codec::is_utf8(*key)) append_key(to, "base64:" + to_base64(*key));
    else append_key(to, *key);
    to += ", ";
  }
  if (!members.empty()) {
    to += "\"_headers\": ";
    append_headers(to, members);
    to += ", ";
  }
  to.append("\"_partition\": ").append(fmt::format_int(partition).c_str());
  to.append(", \"_offset\": ").append(fmt::format_int(offset).c_str());
}

}  // namespace varpulis::live
