#include "apps/c_api/compiled_program.h"

#include "client/loadable_part.h"
#include "engine/compile.h"
#include "library/builtin_catalog.h"
#include "library/credential_reference.h"
#include "os/text_file.h"
#include "vpl/render_json.h"
#include "vpl/render_text.h"

namespace varpulis::c_api {
namespace {

/// Never destroyed, because threads of the host may outlive static destructors.
const catalog::Catalog& shared_catalog() {
  static const catalog::Catalog* const catalog = [] {
    if (const auto directory = environment_variable("VARPULIS_PARTS")) client::set_part_folder(*directory);
    return new catalog::Catalog(builtin_catalog());
  }();
  return *catalog;
}

}  // namespace

CompiledProgram compile_program(std::string source, const app::Invocation& options) {
  const engine::CompileOptions settings{.purpose = sema::Purpose::simulate,
                                        .read_file = [](const std::string& path) { return os::read_file(path); },
                                        .outside = process_credentials(),
                                        .records_matches = options.has("matches")};
  const engine::Compilation result =
      engine::compile(options.text("name"), std::move(source), shared_catalog(), settings);
  return {.plan = result.plan,
          .outputs = result.plan ? std::make_shared<OutputFields>(output_fields(*result.plan)) : nullptr,
          .diagnostics_json = vpl::render_json(result.diagnostics, result.sources),
          .diagnostics_text = mask_process_secrets(vpl::diagnostic_text(result.diagnostics, result.sources, false))};
}

}  // namespace varpulis::c_api
