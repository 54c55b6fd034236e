#include "server/compiler.h"

#include "engine/compile.h"
#include "vpl/render_json.h"
#include "vpl/render_text.h"

namespace varpulis::server {
namespace {

sema::Outside confined_to(const TenantFiles& files, const std::string& tenant, catalog::PermissionsPtr permissions) {
  sema::Outside outside;
  outside.credential = [](std::string_view reference) -> Result<std::string> {
    return Error(ErrorCode::permission_denied,
                 fmt::format("`{}` belongs to the server: programs that are deployed name a `profile`", reference));
  };
  outside.file = [&files, tenant](std::string_view path) { return files.place_of(tenant, path); };
  outside.permissions = std::move(permissions);
  return outside;
}

}  // namespace

Compiler::Compiled Compiler::compile(const std::string& tenant, const std::string& name,
                                     const std::string& source) const {
  engine::CompileOptions options;
  options.outside = confined_to(files_, tenant, permissions_);
  const engine::Compilation compilation = engine::compile(name + ".vpl", source, catalog_, options);
  if (compilation.plan) return {.plan = compilation.plan, .mistakes = {}};
  return {.plan = nullptr,
          .mistakes = {.message = vpl::render_text(compilation.diagnostics, compilation.sources,
                                                   {.layout = vpl::TextLayout::check_short}),
                       .diagnostics = vpl::render_json(compilation.diagnostics, compilation.sources)}};
}

Result<std::shared_ptr<const plan::Plan>> Compiler::plan_of(const hosting::Assignment& program) const {
  Compiled compiled = compile(program.owner, program.name, program.source);
  if (!compiled.plan) return Error(ErrorCode::invalid_data, std::move(compiled.mistakes.message));
  return std::move(compiled.plan);
}

}  // namespace varpulis::server
