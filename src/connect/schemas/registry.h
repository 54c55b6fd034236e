#pragma once
// A client of the Confluent Schema Registry API. Calls block, and one thread uses it at a time.
#include <atomic>
#include <deque>
#include <map>

#include "catalog/lookup.h"
#include "connect/http_exchange.h"
#include "connect/http_settings.h"
#include "formats/shared/schema/language.h"

namespace varpulis::connect {

/// How long a rejection is cached. An operator can remove its cause at any time.
inline constexpr std::chrono::seconds registry_rejection_lifetime{5};

struct RegisteredSchema {
  std::uint32_t id = 0;
  std::string type;  // as Language::registry_type, or JSON
  schema::SchemaSource source;
};

/// Errors: `unavailable` is worth a retry; `not_found` and `invalid_data` are the registry's final answer.
class SchemaRegistry {
 public:
  /// Does not connect.
  [[nodiscard]] static Result<std::unique_ptr<SchemaRegistry>> open(const catalog::ConnectorSettings& settings,
                                                                    const catalog::PermissionsPtr& permissions);
  /// Requires at least one peer. All are instances of the same registry.
  explicit SchemaRegistry(const std::vector<HttpPeer>& peers) : instances_(peers.begin(), peers.end()) {}

  /// IDs are unique only within a context, which the subject selects. Empty: the default context.
  [[nodiscard]] Result<RegisteredSchema> by_id(std::uint32_t id, std::string_view subject);
  [[nodiscard]] Result<RegisteredSchema> latest(std::string_view subject);
  /// Registers the last file under the subject, and the others under their names. Returns its ID.
  [[nodiscard]] Result<std::uint32_t> add(std::string_view subject, std::string_view type,
                                          std::span<const schema::SchemaFile> files);
  /// Any thread. Calls fail within a second.
  void cancel() { is_cancelled_ = true; }

 private:
  struct Instance {
    explicit Instance(HttpPeer given) : peer(std::move(given)), exchange(peer.server, peer.timeout) {}
    HttpPeer peer;
    HttpExchange exchange;
  };

  /// Tries each instance once, beginning with the last that answered.
  [[nodiscard]] Result<data::Value> ask(const std::string& path, std::string_view body = {});
  [[nodiscard]] Result<data::Value> ask_current(const std::string& path, std::string_view body);
  [[nodiscard]] Result<RegisteredSchema> schema_in(const data::Value& answer, std::string_view subject);
  [[nodiscard]] Result<void> add_with_references(std::string name, std::string_view subject, const data::Value& answer,
                                                 std::vector<schema::SchemaFile>& files, std::size_t depth);
  [[nodiscard]] Result<std::uint32_t> number_in(const data::Value& answer, std::string_view name) const;
  [[nodiscard]] Error unavailable(std::string_view cause) const;

  std::deque<Instance> instances_;
  std::size_t current_ = 0;
  std::atomic<bool> is_cancelled_ = false;
};

}  // namespace varpulis::connect
