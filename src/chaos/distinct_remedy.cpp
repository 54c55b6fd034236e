// The remedy for events that come twice. A stream that reads one type takes `.distinct` first; one with several steps
// or sources reads, in place of each type, a new stream that does.
#include <algorithm>
#include <cctype>

#include "chaos/streams.h"

#include "data/duration_text.h"

namespace varpulis::chaos {
namespace {

bool is_of_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || static_cast<unsigned char>(c) >= 0x80;
}

/// Where the word stands in a statement, but for texts, comments and members.
std::vector<SourceSpan> places_of(std::string_view word, const vpl::SourceMap& sources, SourceSpan within) {
  const std::string_view text = sources.text(within);
  std::vector<SourceSpan> places;
  for (std::size_t i = 0; i < text.size();) {
    std::size_t end = i + 1;
    if (text[i] == '"') {
      while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2U : 1U;
      ++end;
    } else if (text[i] == '#' || text.substr(i).starts_with("//")) {
      end = std::min(text.find('\n', i), text.size());
    } else if (is_of_name(text[i])) {
      while (end < text.size() && is_of_name(text[end])) ++end;
      if (text.substr(i, end - i) == word && (i == 0 || text[i - 1] != '.'))
        places.push_back({.file = within.file,
                          .begin = within.begin + static_cast<std::uint32_t>(i),
                          .end = within.begin + static_cast<std::uint32_t>(end)});
    }
    i = end;
  }
  return places;
}

class DistinctRemedy {
 public:
  DistinctRemedy(const compare::Version& version, std::string call) : version_(version), call_(std::move(call)) {
    for (const plan::Stage& stage : version.plan->stages) made_.insert(stage.name);
    for (const plan::Timer& timer : version.plan->timers) made_.insert(timer.type);
  }

  void add(const WrittenStream& stream) {
    std::set<std::string> types;
    for (const plan::Stage* const stage : stream.stages) {
      for (const plan::Input& input : stage->inputs) {
        if (!made_.contains(input.type)) types.insert(input.type);
      }
    }
    if (types.empty()) return;
    const auto* const source = std::get_if<vpl::EventSource>(&stream.declaration->source.node);
    const auto has_steps = [](const catalog::BoundOperator& each) { return each.spec->pattern() != nullptr; };
    const auto is_call = [](const vpl::Link& link) { return std::holds_alternative<vpl::Call>(link); };
    if (source != nullptr && source->step.mark == vpl::StepMark::one && source->step.suffixes.empty() &&
        stream.pattern == nullptr && std::ranges::all_of(stream.declaration->links, is_call) &&
        std::ranges::none_of(stream.stages.back()->operators, has_steps)) {
      add_edit(remedy_, appended(stream.declaration->source.at, " " + call_));
      remedy_.suggestions.push_back({.stream = stream.name(), .text = call_});
      return;
    }
    for (const std::string& type : types) read_once(stream, type, source);
  }

  Remedy take() {
    std::string declarations;
    for (const auto& [type, source] : sources_)
      declarations += fmt::format("\nstream {} = {} {}\n", name_for(type), source, call_);
    const SourceSpan all{
        .file = 0, .begin = 0, .end = static_cast<std::uint32_t>(version_.written.sources.text(0).size())};
    if (!declarations.empty()) remedy_.edits.push_back(appended(all, declarations));
    return std::move(remedy_);
  }

 private:
  [[nodiscard]] std::string name_for(const std::string& type) const {
    std::string name = type + "Once";
    while (made_.contains(name)) name += '_';
    return name;
  }

  void read_once(const WrittenStream& stream, const std::string& type, const vpl::EventSource* source) {
    const vpl::SourceMap& sources = version_.written.sources;
    std::string& own_source = sources_.try_emplace(type, type).first->second;
    // The connector goes with the type.
    if (source != nullptr && source->from && source->step.type.text == type && own_source == type) {
      const SourceSpan with_connector = cover(source->step.type.at, source->from->at);
      own_source = sources.text(with_connector);
      add_edit(remedy_, {.at = with_connector, .text = name_for(type)});
    }
    for (const vpl::Statement* const statement : {stream.statement, stream.pattern}) {
      if (statement == nullptr) continue;
      for (const SourceSpan at : places_of(type, sources, statement->at))
        add_edit(remedy_, {.at = at, .text = name_for(type)});
    }
    remedy_.suggestions.push_back(
        {.stream = stream.name(), .text = fmt::format("stream {} = {} {}", name_for(type), type, call_)});
  }

  const compare::Version& version_;
  const std::string call_;
  std::set<std::string> made_;                  // types that are not of the input
  std::map<std::string, std::string> sources_;  // of the new streams, by type
  Remedy remedy_;
};

}  // namespace

Remedy with_distinct(const compare::Version& version, const Stages& stages, std::int64_t within) {
  DistinctRemedy remedy(version, fmt::format(".distinct(per: timestamp, within: {})",
                                             data::duration_literal(static_cast<std::uint64_t>(within))));
  for (const WrittenStream& stream : streams_of(version, stages)) remedy.add(stream);
  return remedy.take();
}

}  // namespace varpulis::chaos
