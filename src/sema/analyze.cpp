#include "sema/analyze.h"

#include <algorithm>

#include "catalog/sql_names.h"
#include "sema/analysis.h"
#include "sema/bind_connector.h"
#include "sema/bind_file_table.h"
#include "sema/bind_stream.h"
#include "sema/bind_table.h"
#include "sema/bind_variables.h"
#include "sema/check_context.h"
#include "sema/check_key_time.h"
#include "sema/check_live_order.h"
#include "sema/check_pattern.h"
#include "sema/check_state.h"
#include "sema/collect.h"
#include "sema/find_siblings.h"
#include "sema/input_settings.h"
#include "sema/lower_function.h"
#include "sema/notes.h"
#include "sema/sql_input.h"
#include "sema/stream_graph.h"

namespace varpulis::sema {
namespace {

catalog::OperatorSpecPtr bind_reorder(Analysis& analysis, std::string_view key) {
  const catalog::OperatorDescriptor* const reorder = analysis.catalog.find_operator(catalog::sql_reorder_name);
  return reorder == nullptr ? nullptr : reorder->bind({.qualifier = std::string(key)}, analysis.diagnostics);
}

void bind_streams(Analysis& analysis) {
  for (const vpl::StreamDeclaration* stream : order_streams(analysis)) bind_stream(analysis, *stream);
  const std::size_t bound = analysis.bound.streams.size();
  for (const vpl::StreamDeclaration* stream : analysis.declarations.repeated_streams) bind_stream(analysis, *stream);
  analysis.bound.streams.resize(bound);
  bind_sql_input(analysis);
  analysis.bound.reorder_by_timestamp = bind_reorder(analysis, catalog::by_timestamp);
  analysis.bound.reorder_by_due_time = bind_reorder(analysis, catalog::by_due_time);
  std::map<std::string_view, std::size_t> declared;
  for (const vpl::StreamDeclaration* stream : analysis.declarations.streams_in_order)
    declared.emplace(stream->name.text, declared.size());
  // What prepares rows for a stream was bound before it and stays there.
  std::ranges::stable_sort(analysis.bound.streams, {}, [&](const BoundStream& stream) {
    return declared.at(stream.part_of.empty() ? stream.name : stream.part_of);
  });
}

void collect_emitted_types(Analysis& analysis) {
  for (const vpl::StreamDeclaration* stream : analysis.declarations.streams_in_order) {
    for (const Read& emitted : emitted_by(analysis, *stream)) analysis.emitted_types.insert(emitted.type);
  }
}

}  // namespace

BoundProgram analyze(const vpl::Program& program, const catalog::Catalog& catalog, const AnalysisOptions& options,
                     Diagnostics& diagnostics) {
  Analysis analysis{.program = program,
                    .catalog = catalog,
                    .options = options,
                    .diagnostics = diagnostics,
                    .declarations = {},
                    .bound = {},
                    .stream_shapes = {},
                    .emitted_types = {}};
  for (const Diagnostic& found : diagnostics.all()) {
    if (found.severity == Severity::error) analysis.syntax_errors.push_back(found.at);
  }
  collect_declarations(analysis);
  read_file_tables(analysis);
  lower_functions(analysis);
  bind_variables(analysis);
  bind_input_settings(analysis);
  collect_emitted_types(analysis);
  check_connectors(analysis);
  check_contexts(analysis);
  bind_streams(analysis);
  check_state(analysis);
  for (const auto& [name, pattern] : analysis.declarations.patterns) check_pattern_declaration(analysis, *pattern);
  route_emitted_types(analysis);
  connect_tables(analysis);
  find_siblings(analysis);
  check_key_time(analysis);
  check_live_order(analysis);
  if (options.notes != nullptr) note_program(analysis);
  return std::move(analysis.bound);
}

}  // namespace varpulis::sema
