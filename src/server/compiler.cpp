#include "server/compiler.h"

#include <filesystem>

#include "engine/compile.h"
#include "tenancy/confined.h"
#include "vpl/render_json.h"
#include "vpl/render_text.h"

namespace varpulis::server {
namespace {

/// The folders in front of a file are made, since a tenant has no other way to make them.
Result<void> make_folder(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) return Error(ErrorCode::io, fmt::format("the folder for the file cannot be made: {}", error.message()));
  return {};
}

sema::Outside confined_to(const std::string& home, catalog::PermissionsPtr permissions) {
  sema::Outside outside;
  outside.credential = [](std::string_view reference) -> Result<std::string> {
    return Error(ErrorCode::permission_denied,
                 fmt::format("`{}` belongs to the server: programs that are deployed name a `profile`", reference));
  };
  outside.file = [home](std::string_view path) -> Result<std::string> {
    if (home.empty())
      return Error(ErrorCode::permission_denied,
                   "this server keeps no files: who runs it can give it a folder by --state-dir");
    const std::string folder = home + "/files";
    VARPULIS_CHECK(make_folder(folder));
    VARPULIS_TRY(std::string place, tenancy::confined_path(folder, path));
    VARPULIS_CHECK(make_folder(std::filesystem::path(place).parent_path()));
    return place;
  };
  outside.permissions = std::move(permissions);
  return outside;
}

}  // namespace

std::string Compiler::folder_of(const std::string& tenant) const {
  return folder_.empty() ? std::string() : fmt::format("{}/tenants/{}", folder_, tenant);
}

Compiler::Compiled Compiler::compile(const std::string& tenant, const std::string& name,
                                     const std::string& source) const {
  engine::CompileOptions options;
  options.outside = confined_to(folder_of(tenant), permissions_);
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

Result<void> Compiler::remove_files_of(const std::string& tenant) const {
  const std::string folder = folder_of(tenant);
  if (folder.empty()) return {};
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (error) return Error(ErrorCode::io, fmt::format("cannot remove {}: {}", folder, error.message()));
  return {};
}

}  // namespace varpulis::server
