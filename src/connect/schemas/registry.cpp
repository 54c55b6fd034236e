#include "connect/schemas/registry.h"

#include "base/json_writer.h"
#include "connect/http_settings.h"
#include "connect/loaded_lookup.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view registry_media_type = "application/vnd.schemaregistry.v1+json";

std::string escaped_subject(std::string_view subject) {
  std::string path;
  for (const char c : subject) {
    if (schema::is_identifier({&c, 1}) || (c >= '0' && c <= '9') || c == '-' || c == '.') path += c;
    else path += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return path;
}

std::string subject_path(std::string_view subject) { return "/subjects/" + escaped_subject(subject); }

/// The prefix `:.name:`, or empty.
std::string_view context_of_subject(std::string_view subject) {
  return subject.substr(0, subject.starts_with(":.") ? subject.find(':', 1) + 1 : 0);
}

/// A comma separates URLs only before a scheme, because a password or path may contain one.
std::vector<std::string_view> registry_urls(std::string_view list) {
  std::vector<std::string_view> urls;
  std::size_t begin = 0;
  for (std::size_t comma = list.find(','); comma != std::string_view::npos; comma = list.find(',', comma + 1)) {
    const std::size_t next = std::min(list.find_first_not_of(' ', comma + 1), list.size());
    if (!list.substr(next).starts_with("http://") && !list.substr(next).starts_with("https://")) continue;
    const std::string_view url = list.substr(begin, comma - begin);
    urls.push_back(url.substr(0, url.find_last_not_of(' ') + 1));
    begin = next;
  }
  urls.push_back(list.substr(begin));
  return urls;
}

std::string registration_body(std::string_view type, const schema::SchemaFile& file,
                              const std::map<std::string, std::uint32_t>& versions) {
  JsonList references;
  for (const std::string& name : file.imports) {
    const auto version = versions.find(name);
    if (version == versions.end()) continue;  // built in
    references.add(JsonObject().set("name", name).set("subject", name).set("version", version->second));
  }
  return JsonObject().set("schemaType", type).set("schema", file.text).set("references", references).text();
}

Error schema_too_large() { return {ErrorCode::invalid_data, "the schema and its references exceed 4 MB or 100 files"}; }

}  // namespace

Result<std::unique_ptr<SchemaRegistry>> SchemaRegistry::open(const catalog::ConnectorSettings& settings,
                                                             const catalog::PermissionsPtr& permissions) {
  constexpr std::string_view prefix = "schema_registry_";
  catalog::ConnectorSettings own{.connector = settings.connector + ", `schema_registry`", .type = {}, .parameters = {}};
  for (const auto& [name, value] : settings.parameters) {
    if (name.starts_with(prefix)) own.parameters.emplace_back(name.substr(prefix.size()), value);
  }
  own.parameters.emplace_back("url", data::Value());
  std::vector<HttpPeer> peers;
  for (const std::string_view url : registry_urls(text_of(settings, "schema_registry"))) {
    own.parameters.back().second = data::Value::text(url);
    VARPULIS_TRY(HttpPeer peer, http_peer(own));
    peer.server.egress = catalog::egress_of(permissions);
    if (peer.target.ends_with('/')) peer.target.pop_back();
    peer.headers.set("Accept", fmt::format("{}, application/json", registry_media_type));
    peers.push_back(std::move(peer));
  }
  return std::make_unique<SchemaRegistry>(peers);
}

Error SchemaRegistry::unavailable(std::string_view cause) const {
  return {ErrorCode::unavailable,
          fmt::format("schema registry {}: {}", instances_[current_].peer.server.text(), cause)};
}

Result<data::Value> SchemaRegistry::ask(const std::string& path, std::string_view body) {
  for (std::size_t left = instances_.size();; --left) {
    Result<data::Value> answer = ask_current(path, body);
    if (answer || answer.error().code() != ErrorCode::unavailable) return answer;
    current_ = (current_ + 1) % instances_.size();
    if (left == 1) return answer;
  }
}

Result<data::Value> SchemaRegistry::ask_current(const std::string& path, std::string_view body) {
  constexpr std::size_t message_bytes_max = 500;
  constexpr std::int64_t not_permitted = 42'205;
  auto& [peer, exchange] = instances_[current_];
  if (is_cancelled_) return unavailable("the request was canceled");
  std::string request =
      fmt::format("{} {}{} HTTP/1.1\r\n{}", body.empty() ? "GET" : "POST", peer.target, path, peer.headers.text());
  if (!body.empty())
    request += fmt::format("Content-Type: {}\r\nContent-Length: {}\r\n", registry_media_type, body.size());
  request.append("\r\n").append(body);
  const auto answer = exchange.ask(std::move(request), [this] { return is_cancelled_.load(); });
  if (!answer) return unavailable(answer.error().message());
  if (answer->is_fine() && answer->body.size() > 2 * schema::schema_bytes_max) return schema_too_large();
  data::Value json = schema::parse_document(std::string_view(answer->body).substr(0, 2 * schema::schema_bytes_max));
  if (answer->is_fine()) return json;
  const std::string_view message = codec::utf8_prefix(schema::text_at(json, "message"), message_bytes_max);
  // A wrong URL also gives 404, but without one of these codes. It must not turn a whole topic into dead letters.
  if (answer->status == 404 && schema::integer_in(schema::member_of(json, "error_code"), 40'400, 40'499))
    return Error(ErrorCode::not_found, fmt::format("the registry does not have {}", path));
  if (schema::integer_in(schema::member_of(json, "error_code")) == not_permitted)
    return unavailable(fmt::format("{} is not writable: {}. Hint: set the mode of the registry or subject to READWRITE",
                                   path, message));
  if (!body.empty() && (answer->status == 409 || answer->status == 422))
    return Error(ErrorCode::invalid_data, fmt::format("the registry rejects the schema: {}", message));
  const bool is_denied = answer->status == 401 || answer->status == 403;
  return unavailable(fmt::format("status {} for {}{}{}. Hint: check {}", answer->status, path,
                                 message.empty() ? "" : ": ", message,
                                 is_denied ? "`schema_registry_username` and `schema_registry_password`"
                                           : "that `schema_registry` is the base URL of a running registry"));
}

Result<std::uint32_t> SchemaRegistry::number_in(const data::Value& answer, std::string_view name) const {
  const auto number = schema::integer_in(schema::member_of(answer, name), 0, UINT32_MAX);
  if (!number)
    return unavailable(
        fmt::format("the response has no valid `{}`. Hint: set `schema_registry` to the base URL of a "
                    "Confluent-compatible registry",
                    name));
  return static_cast<std::uint32_t>(*number);
}

Result<void> SchemaRegistry::add_with_references(std::string name, std::string_view subject, const data::Value& answer,
                                                 std::vector<schema::SchemaFile>& files, std::size_t depth) {
  if (schema::text_at(answer, "schema").empty())
    return unavailable(
        "the response has no `schema`. Hint: set `schema_registry` to the base URL of a Confluent-compatible registry");
  if (depth + files.size() >= schema::schema_files_max) return schema_too_large();
  // The registry may have found the schema in a context that the request did not name.
  std::string_view context = context_of_subject(schema::text_at(answer, "subject"));
  if (context.empty()) context = context_of_subject(subject);
  for (const data::Value& reference : schema::items_at(answer, "references")) {
    const std::string_view referenced = schema::text_at(reference, "name");
    if (std::ranges::find(files, referenced, &schema::SchemaFile::name) != files.end()) continue;
    const auto version = schema::integer_in(schema::member_of(reference, "version"), 1);
    std::string qualified(schema::text_at(reference, "subject"));
    if (context_of_subject(qualified).empty()) qualified.insert(0, context);
    // Messages outlive the soft deletion of their schemas.
    const std::string path = fmt::format("{}/versions/{}", subject_path(qualified),
                                         version ? fmt::format("{}?deleted=true", *version) : "latest");
    VARPULIS_TRY(const data::Value next, ask(path));
    VARPULIS_CHECK(add_with_references(std::string(referenced), qualified, next, files, depth + 1));
  }
  files.push_back({.name = std::move(name), .text = std::string(schema::text_at(answer, "schema"))});
  std::size_t bytes = 0;
  for (const schema::SchemaFile& file : files) bytes += file.text.size();
  if (bytes > schema::schema_bytes_max) return schema_too_large();
  return {};
}

Result<RegisteredSchema> SchemaRegistry::schema_in(const data::Value& answer, std::string_view subject) {
  RegisteredSchema found{.type = std::string(schema::text_at(answer, "schemaType")), .source = {}};
  VARPULIS_CHECK(add_with_references("(registered).proto", subject, answer, found.source.files, 0));
  if (found.type.empty()) found.type = "AVRO";
  return found;
}

Result<RegisteredSchema> SchemaRegistry::by_id(std::uint32_t id, std::string_view subject) {
  // Registries do not recognize the path of such an ID, which would look like an outage.
  if (id > INT32_MAX) return Error(ErrorCode::not_found, "the ID is out of range");
  const std::string path = fmt::format("/schemas/ids/{}", id);
  Result<data::Value> answer =
      ask(subject.empty() ? path : fmt::format("{}?subject={}", path, escaped_subject(subject)));
  // A registry may treat the subject as a filter, and producers need not name subjects after topics.
  if (!answer && answer.error().code() == ErrorCode::not_found && !subject.empty() &&
      context_of_subject(subject).empty())
    answer = ask(path);
  if (!answer) return answer.error();
  VARPULIS_TRY(RegisteredSchema found, schema_in(*answer, subject));
  found.id = id;
  return found;
}

Result<RegisteredSchema> SchemaRegistry::latest(std::string_view subject) {
  VARPULIS_TRY(const data::Value answer, ask(subject_path(subject) + "/versions/latest"));
  VARPULIS_TRY(RegisteredSchema found, schema_in(answer, subject));
  VARPULIS_TRY(found.id, number_in(answer, "id"));
  return found;
}

Result<std::uint32_t> SchemaRegistry::add(std::string_view subject, std::string_view type,
                                          std::span<const schema::SchemaFile> files) {
  std::map<std::string, std::uint32_t> versions;
  for (const schema::SchemaFile& file : files) {
    const bool is_last = &file == &files.back();
    const std::string imported = fmt::format("{}{}", context_of_subject(subject), file.name);
    const std::string path = subject_path(is_last ? subject : imported), body = registration_body(type, file, versions);
    // Looking first needs no permission to register.
    Result<data::Value> answer = ask(path, body);
    if (!answer && answer.error().code() == ErrorCode::not_found) {
      answer = ask(path + "/versions", body);
      if (answer && !is_last) answer = ask(path, body);
    }
    if (!answer) return answer.error();
    if (is_last) return number_in(*answer, "id");
    VARPULIS_TRY(versions[file.name], number_in(*answer, "version"));
  }
  return Error(ErrorCode::invalid_data,
               fmt::format("cannot register a schema for subject `{}`: the message type is a built-in google.protobuf "
                           "type. Hint: wrap it in a message of your own .proto file, and use that message",
                           subject));
}

}  // namespace varpulis::connect
