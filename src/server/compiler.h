#pragma once
// Compiling the programs of tenants, which get the files of their own folder and nothing of the server's environment.
#include <memory>
#include <optional>
#include <string>

#include "catalog/catalog.h"
#include "hosting/worker_values.h"
#include "plan/plan.h"

namespace varpulis::server {

/// A program that was refused, with all that is wrong with it.
struct Mistakes {
  std::string message;           // the errors, for people
  std::string diagnostics = {};  // as JSON
};

/// Any thread.
class Compiler {
 public:
  /// `catalog` outlives it. `folder`: that of the server's state; empty: programs have no files.
  Compiler(const catalog::Catalog& catalog, std::string folder, catalog::PermissionsPtr permissions)
      : catalog_(catalog), folder_(std::move(folder)), permissions_(std::move(permissions)) {}

  struct Compiled {
    std::shared_ptr<const plan::Plan> plan;  // null: it has mistakes
    Mistakes mistakes;
  };
  [[nodiscard]] Compiled compile(const std::string& tenant, const std::string& name, const std::string& source) const;
  /// The same for a worker. Errors: the mistakes.
  [[nodiscard]] Result<std::shared_ptr<const plan::Plan>> plan_of(const hosting::Assignment& program) const;

  /// Removes the folder of a tenant with all that is in it.
  [[nodiscard]] Result<void> remove_files_of(const std::string& tenant) const;

 private:
  /// Empty: there is none.
  [[nodiscard]] std::string folder_of(const std::string& tenant) const;

  const catalog::Catalog& catalog_;
  const std::string folder_;
  const catalog::PermissionsPtr permissions_;
};

}  // namespace varpulis::server
