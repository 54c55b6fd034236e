#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "plan/plan.h"

namespace varpulis::live {

/// One input of a pipeline: all `.from` clauses of a connector, or the requests of the API.
struct InputSpec {
  std::size_t index = 0;                               // identifies it in every stage
  std::string connector;                               // empty: the API
  const catalog::ConnectorDescriptor* type = nullptr;  // null: the API
  std::vector<catalog::ConnectorSettings> subscriptions = {};
  std::vector<std::string> event_types = {};  // of each subscription

  [[nodiscard]] bool is_api() const { return type == nullptr; }
  [[nodiscard]] bool is_route() const;
  /// Whether every subscription delivers unacknowledged messages again after a restart.
  [[nodiscard]] bool redelivers() const;
  /// Whether every subscription can resume at any earlier offset.
  [[nodiscard]] bool can_rewind() const;
};

/// The connectors in the order of their first `.from`, and then the API if it is wanted.
[[nodiscard]] Result<std::vector<InputSpec>> input_specs(const plan::Plan& plan, const catalog::Catalog& catalog,
                                                         bool has_api);
/// Null: the program has no such connector.
[[nodiscard]] const InputSpec* find_input(std::span<const InputSpec> inputs, std::string_view connector);

/// How far the sources were read, by connector and part.
using SourceOffsets = std::map<std::pair<std::string, std::string>, std::string>;

}  // namespace varpulis::live
