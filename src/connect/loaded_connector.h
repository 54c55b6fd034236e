#pragma once
// Connector types whose client is a loadable part (src/client/connector_abi.h): what all of them share.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/connector.h"
#include "client/connector_abi.h"

namespace varpulis::connect {

/// The connector `type` of the part `part` ("kafka": varpulis_kafka.so), loaded when it is asked for the first time.
[[nodiscard]] Result<const varpulis_connector*> load_connector(std::string_view part, std::string_view type);

/// Settings, and the program's identity and permissions, as parts get them. Owns what the tables point to.
class PartSettings {
 public:
  PartSettings(const std::vector<catalog::ConnectorSettings>& settings, std::string identity,
               const catalog::PermissionsPtr& permissions, std::uint64_t generation = 0,
               const varpulis_tokens* tokens = nullptr);
  PartSettings(const PartSettings&) = delete;
  PartSettings& operator=(const PartSettings&) = delete;

  [[nodiscard]] const std::vector<varpulis_settings>& all() const { return all_; }
  [[nodiscard]] const varpulis_host& host() const { return host_; }

 private:
  std::string connector_, identity_;
  std::shared_ptr<const varpulis_egress> egress_;
  std::vector<std::vector<std::pair<std::string, std::string>>> texts_;
  std::vector<std::vector<varpulis_setting>> settings_;
  std::vector<varpulis_settings> all_;
  varpulis_host host_{};
};

[[nodiscard]] inline varpulis_text part_text(std::string_view text) { return {text.data(), text.size()}; }
[[nodiscard]] inline std::string_view text_of(varpulis_text text) { return {text.data, text.size}; }
/// For functions that give a text: `take_into, &string`.
inline void take_into(void* to, const char* data, std::size_t size) { static_cast<std::string*>(to)->assign(data, size); }

/// As catalog::ConnectorDescriptor::test, through the part.
[[nodiscard]] Result<std::string> reach_by_part(std::string_view part, const catalog::ConnectorSettings& settings,
                                                const varpulis_tokens* tokens = nullptr);

}  // namespace varpulis::connect
