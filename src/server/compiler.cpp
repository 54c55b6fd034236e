#include "server/compiler.h"

#include "engine/compile.h"
#include "hosting/alerts.h"
#include "sema/codes.h"
#include "sql/translate.h"
#include "vpl/render_json.h"
#include "vpl/render_text.h"

namespace varpulis::server {
namespace {

sema::Outside confined_to(const TenantFiles& files, const std::string& tenant, catalog::PermissionsPtr permissions,
                          std::vector<std::string>& named) {
  sema::Outside outside;
  outside.credential = [](std::string_view reference) -> Result<std::string> {
    return Error(ErrorCode::permission_denied, fmt::format("deployed programs cannot access `{}`, which belongs to the "
                                                           "server. Hint: use a `profile` from the server's "
                                                           "--credentials file",
                                                           reference));
  };
  outside.file = [&files, &named, tenant](std::string_view path) {
    if (std::ranges::find(named, path) == named.end()) named.emplace_back(path);
    return files.place_of(tenant, path);
  };
  outside.permissions = std::move(permissions);
  return outside;
}

}  // namespace

Compiler::Compiled Compiler::compile(const std::string& tenant, const std::string& name,
                                     const std::string& source) const {
  engine::CompileOptions options;
  options.records_matches = records_matches_;
  options.recorded_events_max = hosting::alert_events_max;
  Compiled compiled;
  options.outside = confined_to(files_, tenant, permissions_, compiled.files);
  if (profiles_)
    options.outside.profile = [this, &tenant](const std::string& profile) { return profiles_(tenant, profile); };
  const engine::Compilation compilation =
      engine::compile(name + (sql::is_sql(source) ? ".sql" : ".vpl"), source, catalog_, options);
  compiled.plan = compilation.plan;
  compiled.findings = vpl::render_json(compilation.diagnostics, compilation.sources);
  for (const Diagnostic& each : compilation.diagnostics.all()) {
    if (each.code == sema::code::table_file)
      compiled.file_warnings.push_back(fmt::format("{}. Hint: {}", each.message, each.help));
  }
  if (compiled.plan) return compiled;
  compiled.mistakes.message =
      vpl::render_text(compilation.diagnostics, compilation.sources, {.layout = vpl::TextLayout::check_short});
  compiled.mistakes.diagnostics = compiled.findings;
  return compiled;
}

Result<std::shared_ptr<const plan::Plan>> Compiler::plan_of(const hosting::Assignment& program) const {
  Compiled compiled = compile(program.owner, program.name, program.source);
  if (!compiled.plan) return Error(ErrorCode::invalid_data, std::move(compiled.mistakes.message));
  return std::move(compiled.plan);
}

std::vector<std::string> Compiler::sources_without_backlog(const plan::Plan& plan) const {
  std::vector<std::string> connectors;
  for (const sema::BoundSource& source : plan.sources) {
    const catalog::ConnectorDescriptor* const type = catalog_.connector(source.type);
    if (type == nullptr || type->sources == nullptr) continue;
    const catalog::ConnectorSettings settings{
        .connector = source.connector, .type = source.type, .parameters = source.parameters};
    const auto recurrence = type->sources->recurrence;
    if (recurrence != nullptr && recurrence(settings) != catalog::Recurrence::never) continue;
    if (std::ranges::find(connectors, source.connector) == connectors.end()) connectors.push_back(source.connector);
  }
  return connectors;
}

}  // namespace varpulis::server
