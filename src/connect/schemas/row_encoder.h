#pragma once
// Chooses, derives and registers the schemas of a sink, and encodes its rows. Requests run in the background.
#include <future>

#include "connect/schemas/registry.h"
#include "net/backoff.h"

namespace varpulis::connect {

class RowEncoder {
 public:
  [[nodiscard]] static Result<std::unique_ptr<RowEncoder>> open(const catalog::ConnectorSettings& settings,
                                                                const schema::Language& language,
                                                                const catalog::PermissionsPtr& permissions);
  explicit RowEncoder(const schema::Language& language) : language_(language) {}
  ~RowEncoder();

  /// Errors: `unavailable`: try again; `invalid_data` and `limit_exceeded`: the row is rejected; others end the sink.
  [[nodiscard]] Result<std::string> encode(const std::string& subject_name, const data::Value& row);
  /// Why the registry is unavailable; empty: it is not.
  [[nodiscard]] const std::string& outage() const { return outage_; }
  [[nodiscard]] std::uint64_t failures() const { return failures_; }
  /// Why a derived schema was rejected, once until a schema is accepted again; else empty.
  [[nodiscard]] std::string take_rejection() { return std::exchange(rejection_, {}); }

 private:
  struct Version {
    std::uint32_t id = 0;
    schema::SchemaPtr codec = nullptr;  // null: the subject has no schema yet
    std::optional<schema::RowType> derived = {};
  };
  struct Registration {
    std::string rejection;                             // empty: it was accepted
    std::chrono::steady_clock::time_point expires_at;  // of the rejection
  };
  struct Subject {
    Version version;
    std::map<std::string, Registration> attempts;  // by the fingerprint of a derived schema
    bool is_rejecting = false;
  };

  [[nodiscard]] Result<std::string> encode_with(const Version& version, const data::Value& row) const;
  [[nodiscard]] Result<std::string> extended_schema(const Version& version, const data::Value& row) const;
  [[nodiscard]] Error request(const std::string& subject, std::string attempt, const data::Value& row);
  [[nodiscard]] Result<void> take_response();
  // On the thread of the request.
  [[nodiscard]] Result<Version> version_of(schema::SchemaSource source) const;
  [[nodiscard]] Result<Version> load(const std::string& subject) const;
  [[nodiscard]] Result<Version> extend(const std::string& subject, const data::Value& row) const;

  const schema::Language& language_;
  std::string message_;
  std::unique_ptr<SchemaRegistry> registry_;  // null: messages have no header
  Version local_;                             // of the parameter `schema`
  std::vector<schema::SchemaFile> local_files_;
  std::map<std::string, Subject> subjects_;

  std::string outage_, rejection_, requested_subject_, requested_attempt_;
  std::uint64_t failures_ = 0;
  net::Backoff backoff_{std::chrono::milliseconds(200), std::chrono::seconds(3)};
  std::chrono::steady_clock::time_point retry_at_;
  std::future<Result<Version>> response_;  // last, because its thread uses the rest
};

}  // namespace varpulis::connect
