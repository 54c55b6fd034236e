#pragma once
// Programs as commands get them: a file, or a text on the command line.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "apps/varpulis/cli/command.h"
#include "apps/varpulis/cli/session.h"
#include "engine/compile.h"
#include "live/program_files.h"
#include "vpl/parser.h"

namespace varpulis::app {

struct ProgramText {
  std::string name;  // what diagnostics call it: the path, or "<expr>"
  std::string text;
  /// The files that it imports, by name; null: they are read where they are.
  std::shared_ptr<const std::map<std::string, std::string>> imports = nullptr;
  /// What its `.enrich` get, if that was recorded.
  std::shared_ptr<const catalog::RecordedAnswers> answers = nullptr;
  [[nodiscard]] Result<std::string> read_import(const std::string& path) const;
};

/// The argument of commands that look at one program, and the option that says how they print what they find.
[[nodiscard]] Positional program_argument();
[[nodiscard]] Option format_option(std::string_view summary, std::vector<std::string_view> choices);

/// The text of a program file, in UTF-8 with line feeds whatever system wrote it; `-` is standard input. Errors name the path.
[[nodiscard]] Result<std::string> read_program(const std::string& path);

/// Credentials from the environment, from files, and from the profiles that the session knows. The session outlives the result.
[[nodiscard]] sema::Outside outside_of(const Session& session);

/// Imports are read relative to the program's folder.
[[nodiscard]] engine::Compilation compile(const ProgramText& program, sema::Purpose purpose, const Session& session, bool records_matches = false);

/// Compiles a program to be run. Errors are printed (`Error: Load error: ...` and the diagnostics), warnings too; null
/// after errors. `findings`, where given, gets the diagnostics as text without colours.
[[nodiscard]] std::shared_ptr<const plan::Plan> load(const ProgramText& program, sema::Purpose purpose,
                                                     Session& session, std::string* findings = nullptr, bool records_matches = false);
/// The files that the program consists of, itself first, as far as it can be read.
[[nodiscard]] std::vector<std::string> files_of(const ProgramText& program, const Session& session);
/// Their texts, secrets included. Errors: a file that it imports cannot be read.
[[nodiscard]] Result<live::ProgramFiles> version_of(const ProgramText& program, const Session& session);
[[nodiscard]] ProgramText program_text_of(const live::ProgramFiles& version);

/// Which names the parser takes for operators.
[[nodiscard]] vpl::ParserOptions parser_options(const catalog::Catalog& catalog);

/// "1 error", "3 errors"
[[nodiscard]] std::string counted(std::size_t count, std::string_view what);

}  // namespace varpulis::app
