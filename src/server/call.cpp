#include "server/call.h"

#include <charconv>

#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "base/time.h"
#include "codec/bad_record.h"

namespace varpulis::server {
namespace {

struct Refusal {
  int status;
  std::string_view code;
};

Refusal refusal_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::invalid_argument:
    case ErrorCode::invalid_data: return {.status = 400, .code = "invalid_request"};
    case ErrorCode::not_found: return {.status = 404, .code = "not_found"};
    case ErrorCode::already_exists: return {.status = 409, .code = "already_exists"};
    case ErrorCode::limit_exceeded: return {.status = 429, .code = "quota_exceeded"};
    case ErrorCode::permission_denied: return {.status = 403, .code = "forbidden"};
    case ErrorCode::unavailable: return {.status = 503, .code = "unavailable"};
    case ErrorCode::unsupported:
    case ErrorCode::io:
    case ErrorCode::version_mismatch:
    case ErrorCode::cancelled:
    case ErrorCode::internal: break;
  }
  return {.status = 500, .code = "engine_error"};
}

}  // namespace

std::string Call::query_value(std::string_view name) const {
  const auto given = query.find(name);
  return given == query.end() ? std::string() : given->second;
}

Result<std::size_t> Call::query_number(std::string_view name, std::size_t otherwise) const {
  const auto given = query.find(name);
  if (given == query.end()) return otherwise;
  std::size_t value = 0;
  const char* const end = given->second.data() + given->second.size();
  const auto [behind, failure] = std::from_chars(given->second.data(), end, value);
  if (failure == std::errc::result_out_of_range && behind == end) return std::numeric_limits<std::size_t>::max();
  if (failure != std::errc() || behind != end)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("query parameter `{}` must be a non-negative integer, got \"{}\"", name,
                             codec::excerpt(given->second)));
  return value;
}

Result<std::int64_t> Call::query_time(std::string_view name, std::int64_t otherwise) const {
  const auto given = query.find(name);
  if (given == query.end()) return otherwise;
  const std::string& text = given->second;
  if (const std::optional<EventTime> time = parse_time(text)) return time->ns;
  // A year that no event can have is a bound all the same.
  constexpr std::string_view leap_year = "2000";
  const std::string_view year = std::string_view(text).substr(0, leap_year.size());
  if (year.find_first_not_of("0123456789") == std::string_view::npos && (year <= "1678" || year >= "2262") &&
      parse_time(std::string(leap_year) + text.substr(year.size())))
    return year < leap_year ? INT64_MIN : INT64_MAX;
  return Error(ErrorCode::invalid_argument,
               fmt::format("query parameter `{}` must be a timestamp such as 2026-03-02T09:00:00Z, got \"{}\"", name,
                           codec::excerpt(text)));
}

tenancy::AuditEntry entry_of(const Call& call, std::string_view action, std::string_view target) {
  tenancy::AuditEntry entry{.action = std::string(action), .target = std::string(target), .tenant = call.caller.tenant, .ip = call.peer, .key_id = call.caller.key_id, .request_id = call.request_id};
  if (!call.caller.name.empty()) entry.actor = call.caller.name;
  else if (call.is_administrator) entry.actor = "administrator";
  else entry.actor = call.caller.tenant.empty() ? "unknown" : "anonymous";
  return entry;
}

std::string refusal_text(std::string_view code, std::string_view message, std::string_view request_id) {
  JsonObject text;
  text.set("error", message).set("code", code);
  if (!request_id.empty()) text.set("request_id", request_id);
  return text.text();
}

net::HttpAnswer refusal(int status, std::string_view code, std::string_view message, std::string headers) {
  return {.status = status, .body = refusal_text(code, message, {}), .headers = std::move(headers)};
}

void Call::answer(int status, std::string json, std::string_view further_headers) const {
  client->answer(*this,
                 {.status = status, .body = std::move(json), .headers = std::string(headers).append(further_headers)});
}

void Call::answer_bytes(std::string bytes, std::string_view type) const {
  client->answer(*this, {.status = 200, .body = std::move(bytes), .headers = headers, .content_type = type});
}

void Call::refuse(int status, std::string_view code, std::string_view message, std::string_view further_headers) const {
  client->answer(*this, {.status = status, .body = refusal_text(code, message, request_id), .headers = fmt::format("{}{}", headers, further_headers)});
}

void Call::refuse(const Error& error) const {
  const Refusal refusal = refusal_of(error.code());
  const std::string message =
      refusal.status != 503
          ? error.message()
          : with_default_hint(error.message(),
                              "retry; if the error persists, check `varpulis status` and the server log");
  refuse(refusal.status, refusal.code, message,
         refusal.status == 503 || refusal.status == 429 ? "Retry-After: 1\r\n" : "");
}

Result<Page> Page::of(const Call& call) {
  Page page;
  VARPULIS_TRY(page.limit, call.query_number("limit", limit_default));
  VARPULIS_TRY(page.offset, call.query_number("offset", 0));
  if (page.limit > limit_max) return Error(ErrorCode::invalid_argument, fmt::format("limit must not exceed {}", limit_max));
  return page;
}

std::string Page::text(std::size_t total) const {
  return JsonObject().set("total", total).set("limit", limit).set("offset", offset).set("has_more", offset < total && limit < total - offset).text();
}

}  // namespace varpulis::server
