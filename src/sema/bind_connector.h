#pragma once
// Connectors: declarations, `.from`, `.to`, `.enrich`.
#include <span>

#include "sema/analysis.h"

namespace varpulis::sema {

/// Checks types and parameters of all declared connectors.
void check_connectors(Analysis& analysis);

/// The declared connector, or null after reporting that there is none.
[[nodiscard]] const ConnectorSymbol* find_connector(Analysis& analysis, const std::string& name, SourceSpan at);
/// Checks that `.enrich` can ask the connector; before a run, also that this installation can. Null after reporting that it cannot.
[[nodiscard]] std::shared_ptr<const catalog::BoundLookup> bind_lookup(Analysis& analysis, const ConnectorSymbol& connector, SourceSpan at);
/// The same for a connector that is made where it is asked: `file("customers.csv")`, `http(url: "...")`. An argument without a name is the
/// type's first parameter.
[[nodiscard]] std::shared_ptr<const catalog::BoundLookup> bind_lookup(Analysis& analysis, const vpl::CallExpression& made, SourceSpan at);
/// Adds what `T.from(C, ...)` asks for to the program.
void bind_from(Analysis& analysis, std::string_view event, const vpl::Call& from);

/// Whether a parameter of `.to` varies per event: a topic that is a name or a concatenation.
[[nodiscard]] bool is_computed(const vpl::Argument& argument);
/// Adds the sink to the program; `arguments` are those of the call after the connector's name. `for_alerts`: of `.alert`, not `.to`. Returns its index.
[[nodiscard]] std::size_t bind_sink(Analysis& analysis, const ConnectorSymbol& connector, std::string_view stream, SourceSpan at,
                                    std::span<const vpl::Argument* const> arguments, bool for_alerts);

/// `.alert(webhook: "...")`: adds a sink for the address to the program, and the name by which messages call it and the sink's index to the argument.
/// Not where the text is no address.
void bind_webhook(Analysis& analysis, catalog::BoundArgument& webhook);

/// The settings of the file of a table. None: an error was reported.
[[nodiscard]] std::optional<catalog::ConnectorSettings> bind_table_file(Analysis& analysis,
                                                                        const vpl::FileSource& source, SourceSpan at);

}  // namespace varpulis::sema
