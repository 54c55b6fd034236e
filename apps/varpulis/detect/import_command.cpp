#include "apps/varpulis/cli/import_command.h"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <set>

#include "apps/options/text_table.h"
#include "apps/varpulis/input/rule_source.h"
#include "base/display_width.h"
#include "detect/sigma_rules.h"
#include "os/file.h"
#include "os/path.h"

namespace varpulis::app {
namespace {

/// Mirrors the source tree. Further rules of one file are numbered.
class ImportedNames {
 public:
  explicit ImportedNames(const std::string& source) : source_(source) {}

  std::string next(const std::filesystem::path& file) {
    const std::string stem =
        (file == source_ ? file.filename() : file.lexically_relative(source_)).replace_extension().generic_string();
    std::string name = stem;
    for (int number = 2; !claim(name); ++number) name = fmt::format("{}_{}", stem, number);
    return name + ".vpl";
  }

 private:
  /// Some file systems ignore letter case.
  bool claim(std::string name) {
    for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return taken_.insert(std::move(name)).second;
  }

  std::filesystem::path source_;
  std::set<std::string> taken_;
};

Result<void> write_imported(const std::filesystem::path& path, std::string_view text) {
  std::error_code error;
  std::filesystem::create_directories(path.parent_path(), error);
  if (error) return os::file_error("create", os::with_slashes(path.parent_path().string()), error);
  // os::write_file() would wait for the disk twice for each of thousands of files.
  std::ofstream file(path, std::ios::binary);
  file << text;
  file.close();
  if (file) return {};
  error.assign(errno, std::generic_category());
  return os::file_error("write", os::with_slashes(path.string()), error);
}

std::string import_report(const detect::SigmaRules& sigma) {
  std::vector<TableColumn> columns{{.heading = "file"}, {.heading = "id"}, {.heading = "title"}, {.heading = "reason"}};
  for (const sigma::Rejection& each : sigma.rejections)
    add_row(columns, {one_line(each.file), one_line(each.id), one_line(each.title), one_line(each.reason)});
  for (const std::string& file : sigma.other_files) add_row(columns, {one_line(file), "", "", "not a Sigma rule"});
  const std::string head = "# Import report\n\n" + translation_summary(sigma);
  return columns[0].cells.empty() ? head : head + "\n## Not translated\n\n" + markdown_table(columns);
}

Result<int> run_import(const Invocation& invocation, Session& session) {
  const std::string& source = invocation.positionals[1];
  const std::filesystem::path output = invocation.text("output"), report = output / "report.md";
  std::error_code missing;
  if (!std::filesystem::is_empty(output, missing) && !missing && !invocation.has("force"))
    return fail(session, fmt::format("{} is not empty. Hint: choose a new directory, or overwrite files with --force",
                                     output.string()));
  VARPULIS_TRY(const detect::SigmaSettings settings, sigma_settings_of(invocation));
  VARPULIS_TRY(const detect::SigmaRules sigma, detect::read_sigma_rules({source}, settings));
  if (sigma.empty())
    return fail(session,
                fmt::format("no Sigma rules found in {}. Hint: pass a .yml file or a directory of such files", source));
  ImportedNames names(source);
  for (const sigma::Rule& rule : sigma.rules) VARPULIS_CHECK(write_imported(output / names.next(rule.file), rule.vpl));
  VARPULIS_CHECK(write_imported(report, import_report(sigma)));
  report_untranslated(sigma, true, session);
  session.out.write(fmt::format("{}Report: {}\n", translation_summary(sigma), os::with_slashes(report.string())));
  return sigma.rules.empty() ? fail(session, "no rule could be translated. Hint: see the warnings above") : exit_fine;
}

}  // namespace

Command import_command() {
  return {
      .name = "import",
      .summary = "Translate Sigma rules to VPL files",
      .description =
          "Writes one program per rule, in the directory layout of the source, and report.md, which lists each "
          "rule that could not be translated with the reason. To run Sigma rules unchanged, pass them to detect, "
          "run or deploy instead.",
      .examples = {{"translate a directory of rules", "varpulis import sigma sigma/ --output vpl/"}},
      .positionals = {{.name = "LANGUAGE",
                       .kind = ValueKind::choice,
                       .summary = "Language of the rules",
                       .required = true,
                       .choices = {"sigma"}},
                      {.name = "RULES",
                       .summary = "Rule file, or a directory to search recursively",
                       .required = true}},
      .options = with_sigma_options(
          {{.name = "output",
            .letter = 'o',
            .kind = ValueKind::directory,
            .value_name = "DIR",
            .summary = "Directory for the programs and the report",
            .required = true},
           {.name = "force", .summary = "Write to a directory that is not empty, replacing files of the same name"}}),
      .failure = "no rule could be translated, a pipeline is invalid, or a file cannot be read or written",
      .run = &run_import};
}

}  // namespace varpulis::app
