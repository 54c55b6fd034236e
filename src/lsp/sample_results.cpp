#include "lsp/sample_results.h"
#include "data/json_tree.h"

#include <nlohmann/json.hpp>

namespace varpulis::lsp {
namespace {

using OrderedJson = nlohmann::ordered_json;  // fields as the program gives them

constexpr std::size_t label_bytes_max = 80;  // what is longer stands in the tooltip

std::string fields_text(const OrderedJson& event) {
  std::string text;
  for (const auto& [name, value] : event.items()) {
    if (name == "event_type" || name == "timestamp") continue;
    text += fmt::format("{}{}: {}", text.empty() ? "" : ", ", name, value.dump(-1, ' ', false, OrderedJson::error_handler_t::replace));
  }
  return text;
}

}  // namespace

SampleResults sample_results(std::string_view lines) {
  SampleResults results;
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
    if (!line.starts_with('{')) continue;
    const OrderedJson event = data::ordered_json_tree(line);
    if (!event.is_object() || !event.contains("event_type") || !event["event_type"].is_string()) continue;
    SampleResult& of = results[event["event_type"].get<std::string>()];
    ++of.count;
    of.last = fields_text(event);
  }
  return results;
}

std::string label_of(const SampleResult& result) {
  std::string label = result.count == 1 ? std::string("1 result: ") : fmt::format("{} results, latest: ", result.count);
  if (result.last.size() <= label_bytes_max) return label + result.last;
  std::size_t end = label_bytes_max;
  while (end > 0 && (static_cast<unsigned char>(result.last[end]) & 0xc0U) == 0x80U) --end;  // within a character
  return label + result.last.substr(0, end) + "…";
}

}  // namespace varpulis::lsp
