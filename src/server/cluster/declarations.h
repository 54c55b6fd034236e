#pragma once
// Connectors of the directory as declarations in the programs that use them.
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "catalog/catalog.h"
#include "tenancy/cluster_records.h"

namespace varpulis::server {

/// `connector NAME = type(key: value, ...)`, on one line.
[[nodiscard]] std::string declaration_of(const tenancy::Connector& connector, std::string_view pipeline,
                                         const catalog::Catalog& catalog);

/// Errors: its name, type or parameters are none, or it has a secret in it.
[[nodiscard]] Result<void> check_declaration(const tenancy::Connector& connector, const catalog::Catalog& catalog);

struct DeclaredSource {
  std::string text;
  std::size_t added_lines = 0;  // in front
};
/// Declares those that `.from`, `.to` or `.enrich` name, unless the program does so itself.
[[nodiscard]] DeclaredSource with_declarations(const std::string& source, std::string_view pipeline,
                                               const std::vector<std::shared_ptr<const tenancy::Connector>>& connectors,
                                               const catalog::Catalog& catalog);

}  // namespace varpulis::server
