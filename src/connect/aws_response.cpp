#include "connect/aws_response.h"

#include <algorithm>
#include <cstdlib>

#include "codec/bad_record.h"
#include "codec/json_answer.h"
#include "codec/utf8.h"

namespace varpulis::connect {
namespace {

std::string aws_json_text(const data::Map& object, std::string_view key) {
  const data::Value* const value = object.find(key);
  return value != nullptr && value->kind() == data::Kind::text ? std::string(value->as_text()) : std::string();
}

std::string without_entities(std::string_view text) {
  static constexpr std::pair<std::string_view, char> known[] = {
      {"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}};
  std::string result;
  while (!text.empty()) {
    const auto entity = std::ranges::find_if(known, [text](const auto& each) { return text.starts_with(each.first); });
    if (entity != std::end(known)) {
      result += entity->second;
      text.remove_prefix(entity->first.size());
    } else if (const std::size_t end = text.find(';'); text.starts_with("&#") && end != std::string_view::npos) {
      const bool is_hexadecimal = text.starts_with("&#x");
      const unsigned long code = std::strtoul(std::string(text.substr(is_hexadecimal ? 3 : 2, end)).c_str(), nullptr,
                                              is_hexadecimal ? 16 : 10);
      if (code < 0xd800 || (code > 0xdfff && code <= 0x10ffff)) codec::append_utf8(result, static_cast<char32_t>(code));
      text.remove_prefix(end + 1);
    } else {
      result += text.front();
      text.remove_prefix(1);
    }
  }
  return result;
}

}  // namespace

std::optional<std::string> next_element(std::string_view xml, std::string_view tag, std::size_t& at) {
  const std::string open = fmt::format("<{}>", tag), close = fmt::format("</{}>", tag);
  const std::size_t begin = xml.find(open, at);
  if (begin == std::string_view::npos) return std::nullopt;
  const std::size_t end = xml.find(close, begin);
  if (end == std::string_view::npos) return std::nullopt;
  at = end + close.size();
  const std::string_view text = xml.substr(begin + open.size(), end - begin - open.size());
  return text.find('<') == std::string_view::npos ? without_entities(text) : std::string(text);
}

std::string first_element(std::string_view xml, std::string_view tag) {
  std::size_t at = 0;
  return next_element(xml, tag, at).value_or("");
}

AwsFailure parse_aws_error(const HttpExchange::Answer& answer, std::string_view server) {
  std::string code = first_element(answer.body, "Code"), message = first_element(answer.body, "Message");
  if (const Result<data::Map> json = codec::read_answer(answer.body)) {
    code = aws_json_text(*json, "__type");
    code.erase(0, code.find('#') + 1);
    message = aws_json_text(*json, json->find("message") != nullptr ? "message" : "Message");
  }
  if (code.empty() && message.empty())
    message = codec::excerpt(std::string_view(answer.body).substr(0, answer.body.find('\n')));
  std::string cause = fmt::format("{} returned {} {}", server, answer.status, answer.reason);
  if (!code.empty()) cause += ": " + code;
  if (!message.empty()) cause += ": " + message;
  return {.fault = classify_aws_error(answer.status, code),
          .status = answer.status,
          .code = code,
          .cause = std::move(cause)};
}

}  // namespace varpulis::connect
