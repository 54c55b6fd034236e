#include "apps/c_api/compiled_program.h"

#include "apps/c_api/field_usage.h"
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

void add_emitted_types(const vpl::Call& call, const std::string& stream, OutputFields& fields) {
  if (call.name.text == "emit") fields.try_emplace(call.as_type ? call.as_type->text : stream);
  for (const vpl::Argument& argument : call.arguments) {
    for (const vpl::Call& inner : argument.branch) {
      if (inner.as_type) add_emitted_types(inner, stream, fields);
    }
  }
}

void add_emitted_fields(const catalog::EmittedEvents& emitted, OutputFields& fields) {
  std::vector<std::string>& names = fields[emitted.type];
  for (const auto& field : emitted.fields) {
    if (std::ranges::count(names, field.first) == 0) names.push_back(field.first);
  }
}

OutputFields output_fields(const engine::Compilation& compilation) {
  OutputFields fields;
  for (const vpl::Statement& statement : compilation.program.statements) {
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr) continue;
    for (const vpl::Link& link : stream->links) {
      if (const auto* const call = std::get_if<vpl::Call>(&link)) add_emitted_types(*call, stream->name.text, fields);
    }
  }
  for (const plan::Stage& stage : compilation.plan->stages) {
    if (stage.outputs_final) fields.try_emplace(stage.name);
    for (const catalog::BoundOperator& bound : stage.operators) {
      if (const auto emitted = bound.spec->emitted()) add_emitted_fields(*emitted, fields);
    }
  }
  return fields;
}

}  // namespace

CompiledProgram compile_program(std::string source, const app::Invocation& options) {
  const engine::CompileOptions settings{.purpose = sema::Purpose::simulate,
                                        .input_ends = options.has("finite"),
                                        .read_file = [](const std::string& path) { return os::read_file(path); },
                                        .outside = process_credentials(),
                                        .records_matches = options.has("matches")};
  const engine::Compilation result =
      engine::compile(options.text("name"), std::move(source), shared_catalog(), settings);
  return {.plan = result.plan,
          .outputs = result.plan ? std::make_shared<OutputFields>(output_fields(result)) : nullptr,
          .diagnostics_json = vpl::render_json(result.diagnostics, result.sources),
          .diagnostics_text = mask_process_secrets(vpl::diagnostic_text(result.diagnostics, result.sources, false)),
          .usage_json = result.plan ? field_usage_json(result) : "null"};
}

}  // namespace varpulis::c_api
