// Remedies for events that come at other times than they should.
#include <algorithm>

#include "chaos/streams.h"
#include "data/duration_text.h"
#include "whynot/entrance.h"
#include "whynot/wording.h"

namespace varpulis::chaos {
namespace {

bool keeps_something(const plan::Stage* stage) { return std::ranges::any_of(stage->operators, &keeps_state); }

/// The source, or the last step.
SourceSpan last_step_of(const vpl::StreamDeclaration& stream) {
  SourceSpan at = stream.source.at;
  for (const vpl::Link& link : stream.links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    if (call == nullptr || call->name.text == "step_within")
      at = std::visit([](const auto& each) { return each.at; }, link);
  }
  return at;
}

/// `setting`: a parameter with its value.
whynot::Edit bound_edit(const vpl::Call& watermark, std::string_view parameter, const std::string& setting) {
  for (const vpl::Argument& argument : watermark.arguments) {
    if ((argument.name ? argument.name->text : "out_of_order") == parameter)
      return {.at = argument.at, .text = setting};
  }
  const SourceSpan inside{.file = watermark.at.file, .begin = watermark.at.begin, .end = watermark.at.end - 1};
  if (watermark.arguments.empty()) return appended(inside, setting);
  return appended(watermark.arguments.back().at, ", " + setting);
}

Remedy with_bound(const compare::Version& version, const Stages& stages, std::string_view parameter,
                  std::uint64_t catalog::EventTimeSettings::* current, std::int64_t bound) {
  const std::string setting =
      fmt::format("{}: {}", parameter, data::duration_literal(static_cast<std::uint64_t>(bound)));
  const std::string text = fmt::format(".watermark({})", setting);
  Remedy remedy;
  for (const WrittenStream& stream : streams_of(version, stages)) {
    if (const vpl::Call* const watermark = stream.call("watermark")) {
      const std::optional<catalog::EventTimeSettings>& has = stream.stages.back()->settings.event_time;
      if (has && (*has).*current >= static_cast<std::uint64_t>(bound)) continue;
      add_edit(remedy, bound_edit(*watermark, parameter, setting));
    } else {
      if (std::ranges::none_of(stream.stages, &keeps_something)) continue;
      add_edit(remedy, appended(last_step_of(*stream.declaration), " " + text));
    }
    remedy.suggestions.push_back({.stream = stream.name(), .text = text});
  }
  return remedy;
}

}  // namespace

Remedy with_watermark(const compare::Version& version, const Stages& stages, std::int64_t bound) {
  return with_bound(version, stages, "out_of_order", &catalog::EventTimeSettings::out_of_order, bound);
}

Remedy with_key_time(const compare::Version& version, const Stages& stages, std::int64_t bound) {
  return with_bound(version, stages, "per_key", &catalog::EventTimeSettings::per_key, bound);
}

Remedy with_more_time(const compare::Version& version, const Stages& stages, std::int64_t more) {
  Remedy remedy;
  for (const WrittenStream& stream : streams_of(version, stages)) {
    const catalog::PatternPtr pattern = whynot::pattern_of(*stream.stages.back());
    if (!pattern || !pattern->within) continue;
    const std::string literal = data::duration_literal(*pattern->within + static_cast<std::uint64_t>(more));
    const std::string text = fmt::format(".within({})", literal);
    const auto* const declared =
        stream.pattern == nullptr ? nullptr : &std::get<vpl::PatternDeclaration>(stream.pattern->node);
    if (const vpl::Call* const within = stream.call("within")) add_edit(remedy, {.at = within->at, .text = text});
    else if (declared != nullptr && declared->within) add_edit(remedy, {.at = declared->within->at, .text = literal});
    else continue;
    remedy.suggestions.push_back({.stream = stream.name(), .text = text});
  }
  return remedy;
}

}  // namespace varpulis::chaos
