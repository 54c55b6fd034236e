#include "sema/check_outputs.h"

#include <algorithm>
#include <array>

#include "sema/codes.h"

namespace varpulis::sema {
namespace {

/// Outputs, lines, alerts, counters, and events that leave the engine beside the stream.
bool gives_out(const vpl::Call& call, const catalog::Catalog& catalog) {
  static constexpr std::array<std::string_view, 5> effects{"print", "log", "alert", "tap", "on_timeout"};
  const catalog::OperatorDescriptor* const descriptor = catalog.find_operator(call.name.text);
  if (descriptor != nullptr && (descriptor->traits.emits || descriptor->traits.outputs_final)) return true;
  if (std::ranges::find(effects, call.name.text) != effects.end()) return true;
  return std::ranges::any_of(call.arguments, [&](const vpl::Argument& argument) {
    return (argument.name && argument.name->text == "late_to") ||
           std::ranges::any_of(argument.branch, [&](const vpl::Call& each) { return gives_out(each, catalog); });
  });
}

}  // namespace

void check_outputs(const vpl::Program& program, const catalog::Catalog& catalog, Diagnostics& diagnostics) {
  const vpl::StreamDeclaration* last = nullptr;
  for (const vpl::Statement& statement : program.statements) {
    const auto* stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr) continue;
    if (!stream->is_table) last = stream;
    for (const vpl::Link& link : stream->links) {
      const auto* call = std::get_if<vpl::Call>(&link);
      if (call != nullptr && gives_out(*call, catalog)) return;
    }
  }
  if (last == nullptr) return;
  diagnostics.warning(std::string(code::nothing_comes_out), last->name.at, "no stream in this program produces output")
      .help = fmt::format(
      "end `{}` with `.emit()` to output its events, or with `.emit(name: field)` to output selected fields",
      last->name.text);
}

}  // namespace varpulis::sema
