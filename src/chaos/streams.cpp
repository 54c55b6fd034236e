#include "chaos/streams.h"

#include <algorithm>

namespace varpulis::chaos {

const vpl::Call* WrittenStream::call(std::string_view name) const {
  for (const vpl::Link& link : declaration->links) {
    if (const auto* const found = std::get_if<vpl::Call>(&link); found != nullptr && found->name.text == name)
      return found;
  }
  return nullptr;
}

std::vector<WrittenStream> streams_of(const compare::Version& version, const Stages& stages) {
  std::map<std::string_view, std::vector<const plan::Stage*>> by_stream;
  for (const plan::Stage& stage : version.plan->stages) {
    if (stages.contains(stage.name)) by_stream[compare::stream_of(stage.name)].push_back(&stage);
  }
  std::map<std::string_view, const vpl::Statement*> patterns;
  for (const vpl::Statement& statement : version.written.program.statements) {
    if (const auto* const pattern = std::get_if<vpl::PatternDeclaration>(&statement.node))
      patterns[pattern->name.text] = &statement;
  }
  std::vector<WrittenStream> streams;
  for (const vpl::Statement& statement : version.written.program.statements) {
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr || stream->is_sql || !by_stream.contains(stream->name.text)) continue;
    const auto* const source = std::get_if<vpl::EventSource>(&stream->source.node);
    const auto pattern = source == nullptr ? patterns.end() : patterns.find(source->step.type.text);
    streams.push_back({.statement = &statement,
                       .declaration = stream,
                       .pattern = pattern == patterns.end() ? nullptr : pattern->second,
                       .stages = by_stream.at(stream->name.text)});
  }
  return streams;
}

bool keeps_state(const catalog::BoundOperator& op) {
  return op.spec->needs_order() || op.spec->needs_time() ||
         op.spec->state_scope().rows != catalog::StateScope::Rows::none;
}

void add_edit(Remedy& to, whynot::Edit edit) {
  const auto is_there = [&](const whynot::Edit& each) {
    return each.at.file == edit.at.file && each.at.begin == edit.at.begin;
  };
  if (std::ranges::none_of(to.edits, is_there)) to.edits.push_back(std::move(edit));
}

whynot::Edit appended(SourceSpan at, std::string text) {
  return {.at = {.file = at.file, .begin = at.end, .end = at.end}, .text = std::move(text)};
}

}  // namespace varpulis::chaos
