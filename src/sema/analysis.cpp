#include "sema/analysis.h"

#include <algorithm>

#include "base/edit_distance.h"
#include "base/name.h"
#include "base/similar_name.h"

namespace varpulis::sema {

Shape Analysis::shape_of(std::string_view type) const {
  if (const auto stream = stream_shapes.find(type); stream != stream_shapes.end()) return stream->second;
  // A stream that is not bound yet is part of a cycle; nothing is known about it.
  if (declarations.streams.contains(type)) return {};
  if (const auto event = declarations.events.find(type); event != declarations.events.end()) return event->second.shape;
  return {};
}

bool Analysis::is_damaged(const vpl::Call& call) const {
  return std::ranges::any_of(syntax_errors, [&](SourceSpan at) {
    const bool inside = at.file == call.at.file && at.begin >= call.name.at.end && at.end <= call.at.end;
    return inside && std::ranges::none_of(call.arguments, [&](const vpl::Argument& argument) {  // branches tell of their operators
             return !argument.branch.empty() && at.begin >= argument.at.begin && at.end <= argument.at.end;
           });
  });
}

namespace {

/// Only `is_certain` lets `check --fix` apply it.
void propose(Diagnostic& diagnostic, SourceSpan at, std::string_view name, const std::string& meant, bool is_certain) {
  const std::string written = written_name(meant);
  diagnostic.label = did_you_mean(meant);
  diagnostic.help = written == meant ? fmt::format("replace `{}` with `{}`", name, meant)
                                     : fmt::format("replace `{}` with {}", name, written);
  diagnostic.fixes.push_back({.at = at,
                              .replacement = written,
                              .title = diagnostic.help,
                              .applicability = is_certain ? Applicability::machine_applicable : Applicability::maybe_incorrect});
}

}  // namespace

void suggest(Diagnostic& diagnostic, SourceSpan at, std::string_view name, const std::vector<std::string>& candidates,
             std::string_view otherwise) {
  const std::optional<std::string> near = nearest_name(name, candidates);
  // A name with no letter in common is no misspelling: `p` is not `s`.
  if (!near || edit_distance(name, *near) >= name.size()) {
    diagnostic.help = otherwise;
    return;
  }
  // A name that a compile-time loop made (`Zone{z}`) does not stand in the text as it is.
  propose(diagnostic, at, name, *near, at.size() == name.size() && is_certain_misspelling(name, *near, candidates));
}

void suggest_field(Diagnostic& diagnostic, SourceSpan at, std::string_view name, const std::vector<std::string>& fields, std::string_view otherwise) {
  const std::optional<std::string> meant = field_meant(name, fields);
  const std::optional<std::string> near = nearest_name(name, fields);
  // `Temperatur` is `Temperatur (°C)` rather than `Temperature`; `amoun` is `amount` rather than `amount_eur`.
  const bool has_unit = meant && meant->size() > name.size() && written_name(*meant) != *meant;
  if (meant && meant != near && (!near || has_unit)) return propose(diagnostic, at, name, *meant, false);
  suggest(diagnostic, at, name, fields, otherwise);
}

void suggest_word(Diagnostic& diagnostic, SourceSpan at, std::string_view name, const std::vector<std::string>& words, std::string_view otherwise) {
  suggest(diagnostic, at, name, words, otherwise);
  if (!diagnostic.fixes.empty()) return;
  const std::optional<std::string> meant = other_spelling(name, words);
  if (!meant || *meant == name) return;
  propose(diagnostic, at, name, *meant, false);
  if (!otherwise.empty()) diagnostic.help += fmt::format("\n{}", otherwise);
}

}  // namespace varpulis::sema
