#include "net/http_message.h"

#include <boost/beast/http/fields.hpp>

namespace varpulis::net {

std::string_view HttpHeaders::operator[](std::string_view name) const {
  const auto value = (*static_cast<const boost::beast::http::fields*>(fields_))[boost::beast::string_view(name.data(), name.size())];
  return {value.data(), value.size()};
}

std::string HttpHeaders::all(std::string_view name) const {
  std::string values;
  const auto [begin, end] = static_cast<const boost::beast::http::fields*>(fields_)->equal_range(boost::beast::string_view(name.data(), name.size()));
  for (auto field = begin; field != end; ++field) {
    if (!values.empty()) values += ", ";
    values.append(field->value().data(), field->value().size());
  }
  return values;
}

std::string HttpHeaders::passed_on() const {
  using enum boost::beast::http::field;
  constexpr std::array own{
      connection, keep_alive,     te,           trailer,           transfer_encoding,     upgrade,
      expect,     content_length, content_type, sec_websocket_key, sec_websocket_version, sec_websocket_extensions};
  std::string passed;
  for (const auto& each : *static_cast<const boost::beast::http::fields*>(fields_)) {
    if (std::ranges::find(own, each.name()) != own.end()) continue;
    passed.append(each.name_string().data(), each.name_string().size()).append(": ");
    passed.append(each.value().data(), each.value().size()).append("\r\n");
  }
  return passed;
}

}  // namespace varpulis::net
