#pragma once
// Where a command takes a program, it also takes a Sigma file or a directory of rules.
#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/sigma_options.h"

namespace varpulis::detect {
struct SigmaRules;
}

namespace varpulis::app {

/// Whether the path is a Sigma file, or a directory that contains one.
[[nodiscard]] bool has_sigma_rules(const std::string& path);

/// Whether the path is meant as a program, and not as events, even if its content is invalid.
[[nodiscard]] bool names_rules(const std::string& path);

/// The text of a VPL file, or the translation of Sigma rules, which imports the VPL files of their directory.
/// Prints what was not translated.
[[nodiscard]] Result<ProgramText> read_rules(const std::string& path, const Invocation& invocation, Session& session);

/// As files_of(), with the Sigma files and pipelines that read_rules() read.
[[nodiscard]] std::vector<std::string> watched_files(const ProgramText& program, const Invocation& invocation,
                                                     const Session& session);

/// A directory may hold unrelated .sql files, so none is loaded from it. Warns of the queries that are neither among
/// `paths` nor imported.
void report_skipped_sql(const std::vector<std::string>& paths, Session& session);

/// Warns of the first rules that were not translated, or of all.
void report_untranslated(const detect::SigmaRules& sigma, bool lists_all, Session& session);
/// One line with the numbers of translated, untranslated and deselected rules.
[[nodiscard]] std::string translation_summary(const detect::SigmaRules& sigma);

}  // namespace varpulis::app
