#include "connect/email_settings.h"

#include "base/time.h"
#include "connect/loaded_lookup.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

Error wrong(std::string why) { return Error(ErrorCode::invalid_argument, std::move(why)); }

Result<MailAddress> address_of(std::string_view text) {
  std::optional<MailAddress> address = MailAddress::parse(text);
  if (!address)
    return wrong(
        fmt::format("invalid email address `{}`. Hint: use `user@example.com` or `Name <user@example.com>`", text));
  return *address;
}

/// One text with commas, or a list.
std::vector<std::string> listed(const data::Value* value) {
  std::vector<std::string> texts;
  const auto add = [&](std::string_view text) {
    while (!text.empty()) {
      const std::string_view part = text.substr(0, text.find(','));
      text.remove_prefix(std::min(text.size(), part.size() + 1));
      if (const std::size_t begin = part.find_first_not_of(' '); begin != std::string_view::npos) texts.emplace_back(part.substr(begin));
    }
  };
  if (value == nullptr) return texts;
  if (value->kind() == data::Kind::text) add(value->as_text());
  if (value->kind() != data::Kind::array) return texts;
  for (const data::Value& each : value->as_array()) {
    if (each.kind() == data::Kind::text) add(each.as_text());
  }
  return texts;
}

std::chrono::milliseconds duration_of(const catalog::ConnectorSettings& settings, std::string_view name, std::chrono::milliseconds otherwise) {
  const data::Value* const value = settings.find(name);
  if (value == nullptr || value->kind() != data::Kind::duration) return otherwise;
  return std::chrono::milliseconds(static_cast<std::int64_t>(value->as_duration()) / ns_per_ms);
}

}  // namespace

Result<EmailSettings> email_settings(const catalog::ConnectorSettings& settings) {
  static constexpr std::uint16_t relay_port = 25, submission_port = 587, tls_port = 465;
  EmailSettings result;
  net::Address& address = result.server.address;
  address.host = text_of(settings, "host");
  const bool is_here = address.host == "localhost" || address.host == "::1" || address.host.starts_with("127.");
  const data::Value* const port = settings.find("port");
  if (port != nullptr && (port->kind() != data::Kind::integer || port->as_integer() < 1 || port->as_integer() > 65'535))
    return wrong(fmt::format("`port` must be an integer from 1 to 65535, got {}", data::display(*port)));
  std::string_view encryption = text_of(settings, "encryption");
  if (encryption.empty()) encryption = port != nullptr && port->as_integer() == tls_port ? "tls" : is_here ? "none" : "starttls";
  if (encryption != "tls" && encryption != "starttls" && encryption != "none")
    return wrong(fmt::format("`encryption` must be \"starttls\", \"tls\" or \"none\", got \"{}\"", encryption));
  if (port != nullptr) address.port = static_cast<std::uint16_t>(port->as_integer());
  else address.port = encryption == "tls" ? tls_port : is_here ? relay_port : submission_port;
  const net::Tls tls{.ca_file = std::string(text_of(settings, "ca_file")), .certificate_file = {}, .key_file = {}};
  if (encryption == "tls") address.tls = tls;
  if (encryption == "starttls") result.server.start_tls = tls;
  result.server.user = text_of(settings, "username");
  result.server.password = Secret(text_of(settings, "password"));
  result.server.timeout = std::max(duration_of(settings, "timeout", result.server.timeout), std::chrono::milliseconds(1));
  VARPULIS_TRY(result.from, address_of(text_of(settings, "from")));
  for (const std::string& each : listed(settings.find("to"))) {
    VARPULIS_TRY(MailAddress to, address_of(each));
    result.to.push_back(std::move(to));
  }
  if (result.to.empty()) return wrong("`to` is empty. Hint: specify at least one recipient");
  result.subject = text_of(settings, "subject");
  result.gather = duration_of(settings, "gather", result.gather);
  return result;
}

}  // namespace varpulis::connect
