#include "telemetry/otlp_settings.h"

#include "net/credentials.h"

namespace varpulis::telemetry {
namespace {

Error wrong(std::string_view variable, std::string_view why) { return {ErrorCode::invalid_argument, fmt::format("{}: {}", variable, why)}; }

std::string_view trimmed(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(" \t");
  return begin == std::string_view::npos ? std::string_view() : text.substr(begin, text.find_last_not_of(" \t") - begin + 1);
}

/// `name=value,name=value`, with what would be misunderstood written as %2C.
Result<std::vector<std::pair<std::string, std::string>>> pairs_of(std::string_view variable, std::string_view text) {
  std::vector<std::pair<std::string, std::string>> pairs;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view part = trimmed(text.substr(begin, end - begin));
    begin = end + 1;
    if (part.empty()) continue;
    const std::size_t equals = part.find('=');
    // Not what was found: it may be a key.
    if (equals == std::string_view::npos || trimmed(part.substr(0, equals)).empty())
      return wrong(variable,
                   fmt::format("entry {} is malformed. Hint: use the form `name=value,name=value`", pairs.size() + 1));
    pairs.emplace_back(net::without_escapes(trimmed(part.substr(0, equals))), net::without_escapes(trimmed(part.substr(equals + 1))));
  }
  return pairs;
}

/// One that cannot become two.
bool is_header(std::string_view name, std::string_view value) {
  static constexpr std::string_view marks = "!#$%&'*+-.^_`|~";
  const auto may_be_in_name = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || marks.find(c) != std::string_view::npos;
  };
  return std::ranges::all_of(name, may_be_in_name) &&
         std::ranges::none_of(value, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
}

}  // namespace

Result<std::optional<OtlpSettings>> OtlpSettings::read(const std::function<std::optional<std::string>(std::string_view name)>& lookup) {
  static constexpr std::string_view endpoint_variable = "OTEL_EXPORTER_OTLP_ENDPOINT", headers_variable = "OTEL_EXPORTER_OTLP_HEADERS",
                                    resource_variable = "OTEL_RESOURCE_ATTRIBUTES";
  const auto value_of = [&lookup](std::string_view variable) { return lookup(variable).value_or(std::string()); };
  const std::string endpoint = value_of(endpoint_variable);
  if (endpoint.empty()) return std::optional<OtlpSettings>();
  Result<net::HttpUrl> url = net::HttpUrl::parse(endpoint);
  if (!url) return wrong(endpoint_variable, url.error().message());
  if (url->target.find('?') != std::string::npos)
    return wrong(endpoint_variable,
                 "the URL contains a query string. Hint: use a base URL; paths such as /v1/traces are appended to it");
  OtlpSettings settings{.collector = std::move(*url), .headers = {}, .resource = {}, .sampler = {}};
  if (!settings.collector.target.ends_with('/')) settings.collector.target += '/';
  if (settings.collector.server.tls) settings.collector.server.tls->ca_file = value_of("OTEL_EXPORTER_OTLP_CERTIFICATE");

  VARPULIS_TRY(const auto headers, pairs_of(headers_variable, value_of(headers_variable)));
  if (!settings.collector.user.empty())
    settings.headers =
        Secret(fmt::format("Authorization: {}\r\n",
                           net::basic_authorization(settings.collector.user, settings.collector.password.reveal())));
  for (const auto& [name, value] : headers) {
    if (!is_header(name, value))
      return wrong(headers_variable,
                   fmt::format("header `{}` has an invalid name, or its value contains a line break", name));
    settings.headers = Secret(fmt::format("{}{}: {}\r\n", settings.headers.reveal(), name, value));
  }

  VARPULIS_TRY(const auto resource, pairs_of(resource_variable, value_of(resource_variable)));
  std::string service = value_of("OTEL_SERVICE_NAME");
  for (const auto& [name, value] : resource) {
    if (name != "service.name") settings.resource.push_back({.name = name, .value = value});
    else if (service.empty()) service = value;
  }
  settings.resource.push_back({.name = "service.name", .value = service.empty() ? std::string("varpulis") : service});
  VARPULIS_TRY(settings.sampler, Sampler::parse(value_of("OTEL_TRACES_SAMPLER"), value_of("OTEL_TRACES_SAMPLER_ARG")));
  return std::optional(std::move(settings));
}

}  // namespace varpulis::telemetry
