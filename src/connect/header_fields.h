#pragma once
// The parameter `headers` of a Kafka sink: fields that are sent as message headers instead of in the payload.
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/connector.h"

namespace varpulis::connect {

class HeaderFields {
 public:
  /// The value is absent for a null.
  using Take = std::function<void(std::string_view name, std::optional<std::string_view> value)>;

  /// Has no fields for other connector types.
  explicit HeaderFields(const catalog::ConnectorSettings& settings);
  [[nodiscard]] static Result<void> check(const catalog::ConnectorSettings& settings);

  [[nodiscard]] bool empty() const { return names_.empty(); }
  /// The same rows, whose writers skip these fields.
  [[nodiscard]] data::Rows payload_of(const data::Rows& rows) const;
  /// A map gives a header for each entry, and an array repeats its header.
  void for_each_header(const data::Batch& batch, std::size_t row, const Take& take) const;
  /// Reports each field once, for the first batch that lacks it.
  [[nodiscard]] std::vector<std::string> notes_on(const data::Batch& batch);

 private:
  std::string connector_;
  std::vector<std::string> names_, unreported_;
};

}  // namespace varpulis::connect
