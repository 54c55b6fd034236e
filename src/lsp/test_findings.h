#pragma once
// What tests do not reach or notice in a file, shown in its text.
#include <string>
#include <string_view>

#include "lsp/json.h"
#include "lsp/workspace.h"

namespace varpulis::lsp {

/// Runs the tests below `folder` that use the program, with `option`: `--coverage` or `--mutate`. An error: they cannot
/// be run or fail, or the text is not the one that is saved.
[[nodiscard]] Result<TestFindings> ask_tests(const ProgramView& program, const Host& host, const std::string& folder,
                                             const std::string& option);
/// As `textDocument/publishDiagnostics` wants them.
void add_diagnostics(const TestFindings& findings, Json& diagnostics);

}  // namespace varpulis::lsp
