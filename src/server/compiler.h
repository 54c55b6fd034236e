#pragma once
// Compiling the programs of tenants, which get the files of their own folder and nothing of the server's environment.
#include <memory>
#include <string>

#include "catalog/catalog.h"
#include "hosting/worker_values.h"
#include "plan/plan.h"
#include "sema/analyze.h"
#include "server/tenant_files.h"

namespace varpulis::server {

/// A program that was refused, with all that is wrong with it.
struct Mistakes {
  std::string message;           // the errors, for people
  std::string diagnostics = {};  // as JSON
};

/// Any thread.
class Compiler {
 public:
  using Profiles = std::function<Result<sema::CredentialProfile>(const std::string& tenant, const std::string& name)>;
  /// `catalog` and `files` outlive it. `profiles` null: connectors are without theirs.
  Compiler(const catalog::Catalog& catalog, const TenantFiles& files, catalog::PermissionsPtr permissions,
           Profiles profiles = nullptr)
      : catalog_(catalog), files_(files), permissions_(std::move(permissions)), profiles_(std::move(profiles)) {}

  /// Before the first program: patterns tell of their matches with their events, for stored alerts.
  void record_matches() { records_matches_ = true; }

  [[nodiscard]] const catalog::Catalog& catalog() const { return catalog_; }

  struct Compiled {
    std::shared_ptr<const plan::Plan> plan;  // null: it has mistakes
    Mistakes mistakes;
    std::vector<std::string> files = {};          // that it names, as it does
    std::string findings = {};                    // errors and warnings, as in Mistakes
    std::vector<std::string> file_warnings = {};  // about the content of its table files, which a client cannot check
  };
  [[nodiscard]] Compiled compile(const std::string& tenant, const std::string& name, const std::string& source) const;
  /// The same for a worker. Errors: the mistakes.
  [[nodiscard]] Result<std::shared_ptr<const plan::Plan>> plan_of(const hosting::Assignment& program) const;
  /// The connectors whose other side keeps no message for a program that is away.
  [[nodiscard]] std::vector<std::string> sources_without_backlog(const plan::Plan& plan) const;

 private:
  const catalog::Catalog& catalog_;
  const TenantFiles& files_;
  const catalog::PermissionsPtr permissions_;
  const Profiles profiles_;
  bool records_matches_ = false;
};

}  // namespace varpulis::server
