#include "sema/check_known_later.h"

#include <algorithm>

#include "sema/check_pattern.h"
#include "sema/stream_graph.h"

namespace varpulis::sema {
namespace {

constexpr std::string_view known_later = "W203";

/// Types of the input from which rows come to a type, itself if no stream makes it.
void collect_raw(const Declarations& declarations, const std::string& type, std::set<std::string>& seen, std::set<std::string>& raw) {
  if (!seen.insert(type).second) return;
  const auto stream = declarations.streams.find(type);
  if (stream == declarations.streams.end()) {
    raw.insert(type);
    return;
  }
  for (const Read& read : reads_of(declarations, *stream->second)) collect_raw(declarations, read.type, seen, raw);
}

std::set<std::string> raw_types(const Declarations& declarations, const std::string& type) {
  std::set<std::string> seen, raw;
  collect_raw(declarations, type, seen, raw);
  return raw;
}

/// The steps of a pattern stream in the order of the text.
std::vector<const vpl::Step*> steps_of(const Declarations& declarations, const vpl::StreamDeclaration& stream) {
  std::vector<const vpl::Step*> steps;
  if (const vpl::PatternDeclaration* pattern = pattern_of(declarations, stream)) {
    collect_steps(pattern->pattern, steps);
  } else if (const auto* sequence = std::get_if<vpl::SequenceSource>(&stream.source.node)) {
    for (const vpl::Step& step : sequence->steps) steps.push_back(&step);
  } else if (const auto* event = std::get_if<vpl::EventSource>(&stream.source.node)) {
    steps.push_back(&event->step);
  }
  for (const vpl::Link& link : stream.links) collect_steps(link, steps);
  return steps;
}

}  // namespace

void check_known_later(Analysis& analysis, const vpl::StreamDeclaration& stream) {
  if (last_call(stream, "watermark") != nullptr) return;
  const Declarations& declarations = analysis.declarations;
  const std::vector<const vpl::Step*> steps = steps_of(declarations, stream);
  for (std::size_t i = 0; i + 1 < steps.size(); ++i) {
    const vpl::Step& absence = *steps[i];
    const vpl::Step& next = *steps[i + 1];
    const auto source = declarations.streams.find(absence.type.text);
    if (absence.negated || next.negated || source == declarations.streams.end()) continue;
    const std::vector<const vpl::Step*> of_source = steps_of(declarations, *source->second);
    if (of_source.size() < 2 || !of_source.back()->negated) continue;
    const std::set<std::string> own = raw_types(declarations, absence.type.text), others = raw_types(declarations, next.type.text);
    if (std::ranges::any_of(others, [&](const std::string& type) { return own.contains(type); })) continue;
    Diagnostic& found =
        analysis.warning(known_later, next.at,
                         fmt::format("`{}` events are skipped if they arrive before the absence in `{}` is detected",
                                     next.type.text, absence.type.text));
    found.labels.push_back(
        {.at = absence.at,
         .message = fmt::format("detected only when a later `{}` event arrives", fmt::join(own, "` or `"))});
    found.help = fmt::format("buffer events with `.watermark(out_of_order: ...)`, or write `NOT {} within ... -> {}`",
                             of_source.back()->type.text, next.type.text);
    return;
  }
}

}  // namespace varpulis::sema
