#include "connect/schemas/row_encoder.h"

#include "connect/loaded_lookup.h"
#include "connect/schemas/schema_file.h"
#include "connect/schemas/tagged_rows.h"
#include "data/fingerprint.h"
#include "data/text.h"
#include "formats/shared/schema/framing.h"
#include "net/backoff.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t cached_subjects_max = 10'000, cached_attempts_max = 1000;

}  // namespace

Result<std::unique_ptr<RowEncoder>> RowEncoder::open(const catalog::ConnectorSettings& settings,
                                                     const schema::Language& language,
                                                     const catalog::PermissionsPtr& permissions) {
  auto encoder = std::make_unique<RowEncoder>(language);
  encoder->message_ = text_of(settings, "message");
  if (settings.find("schema_registry") != nullptr) {
    VARPULIS_TRY(encoder->registry_, SchemaRegistry::open(settings, permissions));
  }
  if (settings.find("schema") != nullptr) {
    VARPULIS_TRY(schema::Definition definition, read_schema_file(settings, language, permissions == nullptr));
    VARPULIS_TRY(encoder->local_.codec, language.open(definition.text, {}));
    encoder->local_files_ = std::move(definition.files);
  }
  return encoder;
}

RowEncoder::~RowEncoder() {
  if (registry_) registry_->cancel();
}

Result<std::string> RowEncoder::encode_with(const Version& version, const data::Value& row) const {
  if (!version.codec) return Error(ErrorCode::invalid_data, "the subject has no schema");
  std::string payload;
  if (registry_) schema::append_frame(payload, version.id);
  VARPULIS_CHECK(version.codec->encode(version.derived ? row : without_unused_envelope(row, *version.codec),
                                       registry_ != nullptr, payload));
  return payload;
}

Result<std::string> RowEncoder::extended_schema(const Version& version, const data::Value& row) const {
  const std::string name = message_.empty() ? data::display(row.as_map().entries().front().second) : message_;
  schema::RowType type = version.derived.value_or(schema::RowType{.name = schema::as_identifiers({name}).front()});
  VARPULIS_CHECK(type.widen(row));
  return language_.derive(type);
}

Result<std::string> RowEncoder::encode(const std::string& subject_name, const data::Value& row) {
  if (!registry_) return encode_with(local_, row);
  VARPULIS_CHECK(take_response());
  const auto known = subjects_.find(subject_name);
  if (known == subjects_.end()) return request(subject_name, {}, row);
  const Subject& subject = known->second;
  Result<std::string> payload = encode_with(subject.version, row);
  if (payload || (subject.version.codec && !subject.version.derived)) return payload;
  VARPULIS_TRY(const std::string text, extended_schema(subject.version, row));
  const auto attempt = subject.attempts.find(data::fingerprint(text));
  if (attempt == subject.attempts.end()) return request(subject_name, data::fingerprint(text), row);
  const Registration& last = attempt->second;
  if (last.rejection.empty()) return payload;
  if (std::chrono::steady_clock::now() >= last.expires_at) return request(subject_name, attempt->first, row);
  return Error(ErrorCode::invalid_data, last.rejection);
}

/// Without an attempt it loads the subject, else it extends the schema for the row.
Error RowEncoder::request(const std::string& subject, std::string attempt, const data::Value& row) {
  if (!response_.valid() && std::chrono::steady_clock::now() >= retry_at_) {
    response_ = std::async(std::launch::async, [this, subject, row, extends = !attempt.empty()] {
      return extends ? extend(subject, row) : load(subject);
    });
    requested_subject_ = subject;
    requested_attempt_ = std::move(attempt);
  }
  return {ErrorCode::unavailable, outage_.empty() ? "waiting for the schema registry" : outage_};
}

Result<void> RowEncoder::take_response() {
  if (!response_.valid() || response_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return {};
  Result<Version> version = response_.get();
  outage_.clear();
  if (!version && version.error().code() == ErrorCode::unavailable) {
    outage_ = version.error().message();
    retry_at_ = std::chrono::steady_clock::now() + backoff_.next();
    ++failures_;
    return {};
  }
  if (!version && version.error().code() == ErrorCode::unsupported) return version.error();
  if (!version && requested_attempt_.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("subject {}: {}. Hint: use a compatible `schema`, or another `schema_subject`",
                             requested_subject_, version.error().message()));
  if (requested_attempt_.empty() && subjects_.size() >= cached_subjects_max) subjects_.clear();
  Subject& subject = subjects_[requested_subject_];
  if (subject.attempts.size() >= cached_attempts_max) subject.attempts.clear();
  subject.attempts[requested_attempt_] = {.rejection = version ? std::string() : version.error().message(),
                                          .expires_at = std::chrono::steady_clock::now() + registry_rejection_lifetime};
  if (!version && !subject.is_rejecting)
    rejection_ = fmt::format("subject {}: {}", requested_subject_, version.error().message());
  subject.is_rejecting = !version;
  if (version) subject.version = std::move(*version);
  return {};
}

Result<RowEncoder::Version> RowEncoder::version_of(schema::SchemaSource source) const {
  source.message = message_;
  VARPULIS_TRY(const schema::Definition definition, language_.define(source));
  if (definition.files.empty() || definition.files.back().name != source.files.back().name)
    return Error(ErrorCode::invalid_data, fmt::format("the schema only imports the message `{}`", message_));
  VARPULIS_TRY(const schema::SchemaPtr opened, language_.open(definition.text, {}));
  return Version{.codec = opened, .derived = opened->derived_type()};
}

Result<RowEncoder::Version> RowEncoder::load(const std::string& subject) const {
  if (local_.codec) {
    VARPULIS_TRY(const std::uint32_t id, registry_->add(subject, language_.registry_type, local_files_));
    return Version{.id = id, .codec = local_.codec};
  }
  const Result<RegisteredSchema> latest = registry_->latest(subject);
  if (!latest && latest.error().code() == ErrorCode::not_found) return Version();
  if (!latest) return latest.error();
  if (latest->type != language_.registry_type)
    return Error(ErrorCode::invalid_data,
                 fmt::format("its schema has the type {}, expected {}", latest->type, language_.registry_type));
  VARPULIS_TRY(Version version, version_of(latest->source));
  version.id = latest->id;
  return version;
}

Result<RowEncoder::Version> RowEncoder::extend(const std::string& subject, const data::Value& row) const {
  // Another task or pipeline may have registered a version in the meantime.
  VARPULIS_TRY(Version version, load(subject));
  if ((version.codec && !version.derived) || encode_with(version, row)) return version;
  VARPULIS_TRY(std::string text, extended_schema(version, row));
  const schema::SchemaSource source{.files = {{.name = "derived.proto", .text = std::move(text)}}};
  VARPULIS_TRY(version, version_of(source));
  if (!version.derived)
    return Error(
        ErrorCode::invalid_data,
        fmt::format("the derived schema would exceed {} fields. Hint: emit fewer distinct fields, or set `schema`",
                    schema::derived_nodes_max));
  VARPULIS_TRY(version.id, registry_->add(subject, language_.registry_type, source.files));
  return version;
}

}  // namespace varpulis::connect
