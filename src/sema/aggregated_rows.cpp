#include "sema/aggregated_rows.h"

#include <algorithm>
#include <set>

#include "sema/check_pattern.h"
#include "sema/stream_graph.h"

namespace varpulis::sema {
namespace {

bool is_or_holds_aggregate(const vpl::Call& call) {
  return call.name.text == "aggregate" || std::ranges::any_of(call.arguments, [](const vpl::Argument& argument) {
           return std::ranges::any_of(argument.branch, is_or_holds_aggregate);
         });
}

bool aggregates_itself(const Analysis& analysis, const vpl::StreamDeclaration& stream) {
  return is_pattern_stream(analysis.declarations, stream) ||
         std::ranges::any_of(stream.links, [](const vpl::Link& link) {
           const auto* call = std::get_if<vpl::Call>(&link);
           return call != nullptr && is_or_holds_aggregate(*call);
         });
}

/// The stream of that name, and those that emit the type.
std::vector<const vpl::StreamDeclaration*> producers_of(const Analysis& analysis, const std::string& type) {
  std::vector<const vpl::StreamDeclaration*> producers;
  const auto named = analysis.declarations.streams.find(type);
  if (named != analysis.declarations.streams.end()) producers.push_back(named->second);
  if (!analysis.emitted_types.contains(type)) return producers;
  for (const vpl::StreamDeclaration* each : analysis.declarations.streams_in_order) {
    const std::vector<Read> emitted = emitted_by(analysis, *each);
    if (std::ranges::find(emitted, type, &Read::type) != emitted.end()) producers.push_back(each);
  }
  return producers;
}

}  // namespace

bool reads_aggregated_rows(const Analysis& analysis, const vpl::StreamDeclaration& stream) {
  std::vector<const vpl::StreamDeclaration*> readers{&stream};
  std::set<std::string> types_seen;
  while (!readers.empty()) {
    const vpl::StreamDeclaration& reader = *readers.back();
    readers.pop_back();
    for (const Read& read : reads_of(analysis.declarations, reader)) {
      if (!types_seen.insert(read.type).second) continue;
      for (const vpl::StreamDeclaration* producer : producers_of(analysis, read.type)) {
        if (producer == &stream) continue;
        if (aggregates_itself(analysis, *producer)) return true;
        readers.push_back(producer);
      }
    }
  }
  return false;
}

}  // namespace varpulis::sema
