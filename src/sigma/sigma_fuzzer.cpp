// libFuzzer target: any rules, and any pipeline after a line `%%`, give valid VPL or a reason.
#include <cstdint>

#include "base/assert.h"
#include "sigma/translate.h"
#include "vpl/parser.h"

namespace varpulis::sigma {
namespace {

void check_syntax(const std::string& program) {
  Diagnostics diagnostics;
  std::ignore = vpl::parse(program, {.is_operator = [](std::string_view) { return true; }}, diagnostics);
  VARPULIS_ASSERT(!diagnostics.has_errors());
}

void check_translation(const std::string& text) {
  const std::size_t cut = text.find("\n%%\n");
  const SourceFile files[] = {{.name = "rules.yml", .text = text.substr(0, cut)}};
  Options options;
  if (cut != std::string::npos) options.pipelines.push_back({.name = "pipeline.yml", .text = text.substr(cut + 4)});
  const auto translation = translate(files, options);
  if (!translation) return;
  VARPULIS_ASSERT(!translation->rules.empty() || !translation->rejections.empty());
  for (const Rule& rule : translation->rules) check_syntax(rule.vpl);
  check_syntax(coverage_streams(*translation, options.event_type));
}

}  // namespace
}  // namespace varpulis::sigma

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  varpulis::sigma::check_translation(std::string(reinterpret_cast<const char*>(data), size));
  return 0;
}
