#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diagnostic.h"
#include "base/result.h"
#include "catalog/catalog.h"
#include "catalog/file_place.h"
#include "catalog/permissions.h"
#include "sema/bound_program.h"
#include "vpl/ast.h"

namespace varpulis::sema {

struct Notes;

/// What the program is analysed for. `check` reports what the engine cannot run yet as warnings; `run` and `simulate` as errors.
/// `simulate` opens no connectors, so one that the engine cannot open is no error there.
enum class Purpose { check, run, simulate };

/// Properties for connectors that say `profile: "NAME"`.
struct CredentialProfile {
  std::string connector_type;  // the only one that it is for; empty: any
  std::vector<std::pair<std::string, std::string>> properties;
};

/// What a program refers to and does not contain.
struct Outside {
  /// What `${env:NAME}` and `${file:PATH}` in a parameter of a connector stand for; called with `env:NAME`. Null: they stay as they are.
  std::function<Result<std::string>(std::string_view reference)> credential = nullptr;
  /// Null: connectors are without theirs.
  std::function<Result<CredentialProfile>(const std::string& name)> profile = nullptr;
  /// Is told every secret with which a connector will be opened, so that it is never shown.
  std::function<void(std::string_view secret)> keep_secret = nullptr;
  /// Answers all lookups: what it would take to ask need not be here.
  std::shared_ptr<const catalog::RecordedAnswers> answers = nullptr;
  /// Where the files are that the program names, of one that may not use every file. Null: where it says.
  catalog::FilePlace file = nullptr;
  catalog::PermissionsPtr permissions = nullptr;  // of lookups; those of sources and sinks are named when they are opened
  /// The content of a file that a table or `.enrich` names, by the path as written. Null, or a null result: it is on disk.
  std::function<std::shared_ptr<const std::string>(std::string_view path)> attached_file = nullptr;
};

struct AnalysisOptions {
  Purpose purpose = Purpose::check;
  bool records_matches = false;  // catalog::PatternDescription::records_matches
  std::uint32_t recorded_events_max = catalog::PatternStep::unlimited;  // likewise
  Outside outside = {};
  bool explains = false;         // conditions are also taken apart (catalog::Conjuncts): findings about them come several times
  Notes* notes = nullptr;        // for editors; null: not collected
};

/// Names, types, binding, lints. Adds every finding to `diagnostics` (a syntax error elsewhere does not stop it: it analyses what was
/// understood). The bound program is complete only if `diagnostics` has no errors afterwards. Cost: linear in the program, times the
/// number of names for "did you mean".
[[nodiscard]] BoundProgram analyze(const vpl::Program& program, const catalog::Catalog& catalog,
                                   const AnalysisOptions& options, Diagnostics& diagnostics);

}  // namespace varpulis::sema
