#pragma once
// Programs as commands get them: a file, or a text on the command line.
#include <memory>
#include <string>
#include <vector>

#include "apps/varpulis/cli/command_table.h"
#include "apps/varpulis/cli/session.h"
#include "base/digits.h"
#include "engine/compile.h"
#include "live/program_text.h"
#include "sema/parser_options.h"
#include "whynot/question.h"

namespace varpulis::app {

using live::ProgramText, live::read_program, sema::parser_options;

/// The argument of commands that look at one program, and the option that says how they print what they find.
[[nodiscard]] Positional program_argument();
[[nodiscard]] Option format_option(std::string_view summary, std::vector<std::string_view> choices);

/// Credentials from the environment, from files, and from the profiles that the session knows. The session outlives the result.
[[nodiscard]] sema::Outside outside_of(const Session& session);

/// Imports are read relative to the program's folder.
[[nodiscard]] engine::Compilation compile(const ProgramText& program, sema::Purpose purpose, const Session& session, bool records_matches = false);

/// Compiles a program to be run. Errors are printed (`Error: Load error: ...` and the diagnostics), warnings too; null
/// after errors. `findings`, where given, gets the diagnostics as text without colours.
[[nodiscard]] std::shared_ptr<const plan::Plan> load(const ProgramText& program, sema::Purpose purpose,
                                                     Session& session, std::string* findings = nullptr, bool records_matches = false);
/// The files that the program consists of, itself first and those of its tables last, as far as it can be read.
[[nodiscard]] std::vector<std::string> files_of(const ProgramText& program, const Session& session);
/// Their texts, secrets included; the files of tables are attached to the first. Errors: a file that it imports cannot be read.
[[nodiscard]] Result<live::ProgramFiles> version_of(const ProgramText& program, const Session& session);

/// The program with its input, for analyses that run it repeatedly. Lookups get the program's recorded answers.
[[nodiscard]] whynot::Case case_of(const ProgramText& program, decltype(whynot::Case::open_events) open_events,
                                   const Session& session, sema::Outside outside = {});

}  // namespace varpulis::app
