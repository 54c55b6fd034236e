#include "connect/schemas/registry.h"

#include "base/json_writer.h"
#include "connect/http_settings.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view registry_media_type = "application/vnd.schemaregistry.v1+json";

std::string subject_path(std::string_view subject) {
  std::string path = "/subjects/";
  for (const char c : subject) {
    if (schema::is_identifier({&c, 1}) || (c >= '0' && c <= '9') || c == '-' || c == '.') path += c;
    else path += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return path;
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
    if (name == "schema_registry") own.parameters.emplace_back("url", value);
    else if (name.starts_with(prefix)) own.parameters.emplace_back(name.substr(prefix.size()), value);
  }
  VARPULIS_TRY(HttpPeer peer, http_peer(own));
  peer.server.egress = catalog::egress_of(permissions);
  if (peer.target.ends_with('/')) peer.target.pop_back();
  peer.headers.set("Accept", fmt::format("{}, application/json", registry_media_type));
  return std::make_unique<SchemaRegistry>(std::move(peer));
}

Error SchemaRegistry::unavailable(std::string_view cause) const {
  return {ErrorCode::unavailable, fmt::format("schema registry {}: {}", peer_.server.text(), cause)};
}

Result<data::Value> SchemaRegistry::ask(const std::string& path, std::string_view body) {
  constexpr std::size_t message_bytes_max = 500;
  if (is_cancelled_) return unavailable("the request was canceled");
  std::string request =
      fmt::format("{} {}{} HTTP/1.1\r\n{}", body.empty() ? "GET" : "POST", peer_.target, path, peer_.headers.text());
  if (!body.empty())
    request += fmt::format("Content-Type: {}\r\nContent-Length: {}\r\n", registry_media_type, body.size());
  request.append("\r\n").append(body);
  const auto answer = exchange_.ask(std::move(request), [this] { return is_cancelled_.load(); });
  if (!answer) return unavailable(answer.error().message());
  if (answer->is_fine() && answer->body.size() > 2 * schema::schema_bytes_max) return schema_too_large();
  data::Value json = schema::parse_document(std::string_view(answer->body).substr(0, 2 * schema::schema_bytes_max));
  if (answer->is_fine()) return json;
  const std::string_view message = codec::utf8_prefix(schema::text_at(json, "message"), message_bytes_max);
  // A wrong URL also gives 404, but without one of these codes. It must not turn a whole topic into dead letters.
  if (answer->status == 404 && schema::integer_in(schema::member_of(json, "error_code"), 40'400, 40'499))
    return Error(ErrorCode::not_found, fmt::format("the registry does not have {}", path));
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

Result<void> SchemaRegistry::add_with_references(std::string name, const data::Value& answer,
                                                 std::vector<schema::SchemaFile>& files, std::size_t depth) {
  if (schema::text_at(answer, "schema").empty())
    return unavailable(
        "the response has no `schema`. Hint: set `schema_registry` to the base URL of a Confluent-compatible registry");
  if (depth + files.size() >= schema::schema_files_max) return schema_too_large();
  for (const data::Value& reference : schema::items_at(answer, "references")) {
    const std::string_view referenced = schema::text_at(reference, "name");
    if (std::ranges::find(files, referenced, &schema::SchemaFile::name) != files.end()) continue;
    const auto version = schema::integer_in(schema::member_of(reference, "version"), 1);
    const std::string path = fmt::format("{}/versions/{}", subject_path(schema::text_at(reference, "subject")),
                                         version ? std::to_string(*version) : "latest");
    VARPULIS_TRY(const data::Value next, ask(path));
    VARPULIS_CHECK(add_with_references(std::string(referenced), next, files, depth + 1));
  }
  files.push_back({.name = std::move(name), .text = std::string(schema::text_at(answer, "schema"))});
  std::size_t bytes = 0;
  for (const schema::SchemaFile& file : files) bytes += file.text.size();
  if (bytes > schema::schema_bytes_max) return schema_too_large();
  return {};
}

Result<RegisteredSchema> SchemaRegistry::fetch(const std::string& path) {
  VARPULIS_TRY(const data::Value answer, ask(path));
  RegisteredSchema found{.type = std::string(schema::text_at(answer, "schemaType")), .source = {}};
  VARPULIS_CHECK(add_with_references("(registered).proto", answer, found.source.files, 0));
  if (found.type.empty()) found.type = "AVRO";
  if (path.starts_with("/subjects/")) { VARPULIS_TRY(found.id, number_in(answer, "id")); }
  return found;
}

Result<RegisteredSchema> SchemaRegistry::by_id(std::uint32_t id) {
  // Registries do not recognize the path of such an ID, which would look like an outage.
  if (id > INT32_MAX) return Error(ErrorCode::not_found, "the ID is out of range");
  VARPULIS_TRY(RegisteredSchema found, fetch(fmt::format("/schemas/ids/{}", id)));
  found.id = id;
  return found;
}

Result<RegisteredSchema> SchemaRegistry::latest(std::string_view subject) {
  return fetch(subject_path(subject) + "/versions/latest");
}

Result<std::uint32_t> SchemaRegistry::add(std::string_view subject, std::string_view type,
                                          std::span<const schema::SchemaFile> files) {
  std::map<std::string, std::uint32_t> versions;
  for (const schema::SchemaFile& file : files) {
    const bool is_last = &file == &files.back();
    const std::string path = subject_path(is_last ? subject : file.name),
                      body = registration_body(type, file, versions);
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
