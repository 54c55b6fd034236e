#include "clients/redis/redis_entry.h"

#include <algorithm>
#include <string_view>

#include <nlohmann/json.hpp>

#include "clients/redis/redis_connection.h"

namespace varpulis::clients {
namespace {

constexpr std::size_t digits_max = 15;  // that every reader of JSON keeps

bool is_digit(char c) { return c >= '0' && c <= '9'; }

/// A number as people write one: `1e5` and `007` are names of something.
bool is_number(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::size_t point = std::min(text.find('.'), text.size());
  const std::string_view whole = text.substr(0, point);
  const std::string_view fraction = text.substr(std::min(point + 1, text.size()));
  if (whole.empty() || (point < text.size() && fraction.empty()) || (whole.size() > 1 && whole.front() == '0')) return false;
  return whole.size() + fraction.size() <= digits_max && std::ranges::all_of(whole, is_digit) && std::ranges::all_of(fraction, is_digit);
}

bool is_json(std::string_view text) {
  if (text.empty()) return false;
  if (text == "true" || text == "false" || text == "null") return true;
  return text.front() == '{' || text.front() == '[' ? nlohmann::json::accept(text) : is_number(text);
}

std::string quoted(std::string_view text) { return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace); }

}  // namespace

std::string message_of(const redisReply& fields) {
  if (fields.elements == 2 && text_of(*fields.element[0]) == "data") return std::string(text_of(*fields.element[1]));
  std::string object = "{";
  for (std::size_t i = 0; i + 1 < fields.elements; i += 2) {
    const std::string_view value = text_of(*fields.element[i + 1]);
    if (i > 0) object += ", ";
    object += quoted(text_of(*fields.element[i])) + ": ";
    object += is_json(value) ? std::string(value) : quoted(value);
  }
  return object + "}";
}

}  // namespace varpulis::clients
