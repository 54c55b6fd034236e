#pragma once
// The folders of tenants: the only files that their programs may use.
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::server {

/// Any thread.
class TenantFiles {
 public:
  /// `folder`: that of the server's state; empty: tenants have no files.
  explicit TenantFiles(std::string folder) : folder_(std::move(folder)) {}

  /// Where a path of a program leads. The folders in front of the file are made: a tenant has no other way to make them.
  [[nodiscard]] Result<std::string> place_of(std::string_view tenant, std::string_view path) const;
  [[nodiscard]] bool has(std::string_view tenant, std::string_view path) const;
  /// The folder that such paths lead into.
  [[nodiscard]] std::string files_of(std::string_view tenant) const;
  /// Removes the folder of a tenant with all that is in it.
  [[nodiscard]] Result<void> remove(std::string_view tenant) const;

 private:
  [[nodiscard]] std::string folder_of(std::string_view tenant) const;

  const std::string folder_;
};

}  // namespace varpulis::server
