#pragma once
// The state that all parts of one analysis share, and how they report.
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/diagnostic.h"
#include "catalog/catalog.h"
#include "sema/analyze.h"
#include "sema/claim.h"
#include "sema/codes.h"
#include "sema/declarations.h"
#include "sema/field_names.h"
#include "sema/rule_hash.h"

namespace varpulis::sema {

struct Analysis {
  const vpl::Program& program;
  const catalog::Catalog& catalog;
  const AnalysisOptions& options;
  Diagnostics& diagnostics;
  Declarations declarations;
  BoundProgram bound;
  Table<Shape> stream_shapes;                        // final events of the streams bound so far
  Table<StreamClaims> stream_claims;
  std::set<std::string, std::less<>> emitted_types;  // by functions and `.emit as T` anywhere in the program
  RuleHashes rule_hashes{program};
  FieldNames field_names{program, catalog};
  /// Functions that are called where fields hide top-level names, by these names.
  std::map<std::pair<const vpl::FunctionDeclaration*, std::set<std::string, std::less<>>>, expr::UserFunctionPtr> function_variants;
  std::vector<SourceSpan> syntax_errors;             // those that the parser reported
  std::size_t errors = 0;                            // reported by the analysis itself, to see whether a part was right
  std::set<std::string> input_durations = {};        // DurationFields of the inputs of the stream being bound
  std::vector<catalog::TableRead> table_reads = {};  // lowered since the last operator was bound
  bool binds_sql = false;                            // the stream being bound is SQL, which sees no variables

  Diagnostic& error(std::string_view code, SourceSpan at, std::string message) {
    ++errors;
    return diagnostics.error(std::string(code), at, std::move(message));
  }
  Diagnostic& warning(std::string_view code, SourceSpan at, std::string message) {
    return diagnostics.warning(std::string(code), at, std::move(message));
  }
  /// Something correct that the engine cannot run yet: an error of `run` and `simulate`, a warning of `check`.
  Diagnostic& not_yet(std::string_view code, SourceSpan at, std::string message) {
    return options.purpose == Purpose::check ? warning(code, at, std::move(message))
                                             : error(code, at, std::move(message));
  }
  /// The slot of a global variable, if `name` is one.
  [[nodiscard]] std::optional<std::size_t> global_slot(std::string_view name) const {
    const auto found = declarations.variables.find(name);
    if (found == declarations.variables.end()) return std::nullopt;
    return found->second.slot;
  }
  /// Whether the parser found something wrong between the brackets of the call: what is left of it then says little.
  [[nodiscard]] bool is_damaged(const vpl::Call& call) const;
  /// What is known about rows of a type: a declared event, a stream bound before; open when nothing is.
  [[nodiscard]] Shape shape_of(std::string_view type) const;
};

/// Adds "did you mean" with a fix that replaces `at`, if one of the candidates is near; otherwise the help text, if there is one.
void suggest(Diagnostic& diagnostic, SourceSpan at, std::string_view name, const std::vector<std::string>& candidates,
             std::string_view otherwise = {});
/// The same for a field, which may also be the beginning of the one that is meant.
void suggest_field(Diagnostic& diagnostic, SourceSpan at, std::string_view name, const std::vector<std::string>& fields, std::string_view otherwise);
/// The same for a word of the language, which may also be spelt longer or shorter. That is a guess, so `otherwise` stays in the help.
void suggest_word(Diagnostic& diagnostic, SourceSpan at, std::string_view name, const std::vector<std::string>& words, std::string_view otherwise);

}  // namespace varpulis::sema
