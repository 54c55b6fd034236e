#include "apps/varpulis/input/rule_source.h"

#include <filesystem>

#include "base/display_width.h"
#include "data/to_json.h"
#include "detect/rule_files.h"
#include "detect/rule_manifest.h"
#include "detect/sigma_rules.h"
#include "os/file_system.h"
#include "os/path.h"
#include "sema/codes.h"
#include "sql/translate.h"
#include "vpl/program_path.h"

namespace varpulis::app {

bool names_rules(const std::string& path) {
  return vpl::is_program_path(path) || detect::is_yaml_path(path) || has_sigma_rules(path);
}

namespace {

bool is_invocation_of(const Invocation& invocation, std::string_view command) {
  return invocation.command != nullptr && invocation.command->name == command;
}

bool may_hold_sigma(const std::string& path) {
  return detect::is_yaml_path(path) || os::status(path).value.is_directory;
}

bool holds_valid_query(const std::string& path) {
  std::error_code error;
  if (std::filesystem::file_size(path, error) > vpl::program_bytes_max) return false;  // such as a database dump
  const Result<std::string> text = read_program(path);
  Diagnostics diagnostics;
  return text && !sql::translate(*text, 0, diagnostics).statements.empty() && !diagnostics.has_errors();
}

/// Imports are relative to the parent of the program's name, which is the directory itself.
Result<std::string> vpl_imports(const std::filesystem::path& directory) {
  VARPULIS_TRY(const std::vector<std::string> files, detect::rule_files_at(directory.string()));
  std::string text;
  for (const std::string& file : files) {
    if (!file.ends_with(detect::rule_extension)) continue;
    const auto relative = directory.filename() / std::filesystem::path(file).lexically_relative(directory);
    text += fmt::format("import {}\n", data::to_json(data::Value::text(relative.generic_string())));
  }
  return text;
}

/// Tries the operator on one stream, so that a mistake is not reported for each rule.
Result<void> check_destination(ProgramText imports, const std::string& call, const std::string& option,
                               const Session& session) {
  const std::size_t begin = imports.text.size();
  imports.text += "stream SigmaDestination_0 = SigmaEvent\n" + call;
  const engine::Compilation compilation = compile(imports, sema::Purpose::check, session);
  for (const Diagnostic& each : compilation.diagnostics.all()) {
    if (each.at.file == 0 && each.code == sema::code::topic_of_stream)
      return Error(ErrorCode::invalid_argument,
                   option + ": the connector has no `topic`. Hint: add one to its declaration");
    if (each.severity != Severity::error || each.at.file != 0 || each.at.begin < begin) continue;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{}: {}. Hint: declare the connector, with all its parameters, in a .vpl file in the "
                             "directory of rules",
                             option, each.message));
  }
  return {};
}

/// The operators that follow each rule.
Result<std::string> delivery_operators(const ProgramText& imports, const Invocation& invocation,
                                       const Session& session) {
  // A server stores the results of a stream without a pattern only if they pass `.alert`.
  std::string text = is_invocation_of(invocation, "deploy") ? "    .alert(message: \"{title}\")\n" : "";
  for (const std::string_view option : {"alert-to", "rows-to"}) {
    for (const std::string& connector : invocation.items(option)) {
      const std::string call = fmt::format("    .{}{})\n", option == "rows-to" ? "to(" : "alert(to: ", connector);
      VARPULIS_CHECK(check_destination(imports, call, fmt::format("--{} {}", option, connector), session));
      if (text.find(call) == std::string::npos) text += call;
    }
  }
  return text;
}

Result<ProgramText> sigma_program(detect::SigmaRules sigma, const std::string& path, const Invocation& invocation,
                                  const Session& session) {
  std::filesystem::path name(path);
  if (!name.has_filename()) name = name.parent_path();
  ProgramText program{.name = os::with_slashes(name.string()), .text = {}};
  VARPULIS_TRY(program.text, vpl_imports(name));
  VARPULIS_TRY(const std::string delivery, delivery_operators(program, invocation, session));
  for (sigma::Rule& rule : sigma.rules) rule.vpl += delivery;
  program.text += sigma.program();
  if (is_invocation_of(invocation, "deploy") || invocation.has("watch"))
    program.text += detect::rule_manifest(sigma, program.name);
  return program;
}

}  // namespace

bool has_sigma_rules(const std::string& path) {
  const Result<std::vector<std::string>> files = detect::yaml_files_at({path});
  return files && std::ranges::any_of(*files, [](const std::string& file) {
           const Result<std::string> text = read_program(file);
           return text && detect::looks_like_sigma(*text);
         });
}

Result<ProgramText> read_rules(const std::string& path, const Invocation& invocation, Session& session) {
  detect::SigmaRules sigma;
  if (may_hold_sigma(path) || !given_sigma_option(invocation).empty()) {
    VARPULIS_TRY(const detect::SigmaSettings settings, sigma_settings_of(invocation));
    VARPULIS_TRY(sigma, detect::read_sigma_rules({path}, settings));
  }
  if (sigma.empty()) {
    VARPULIS_TRY(std::string text, read_program(path));
    return ProgramText{.name = path, .text = std::move(text)};
  }
  const bool is_check = is_invocation_of(invocation, "check");
  report_untranslated(sigma, is_check, session);
  if (is_check && !sigma.rejections.empty())
    return Error(ErrorCode::invalid_data, fmt::format("{} in {} could not be translated. Hint: see the warnings above",
                                                      counted(sigma.rejections.size(), "Sigma rule"), path));
  if (sigma.rules.empty())
    return Error(ErrorCode::invalid_data,
                 fmt::format("no Sigma rule in {} could be translated. Hint: see the warnings above", path));
  report_skipped_sql({path}, session);
  session.error.write(translation_summary(sigma));
  return sigma_program(std::move(sigma), path, invocation, session);
}

std::vector<std::string> watched_files(const ProgramText& program, const Invocation& invocation,
                                       const Session& session) {
  std::vector<std::string> files = files_of(program, session);
  std::ranges::copy(sigma_pipeline_files(invocation), std::back_inserter(files));
  // If the rules have become unreadable, the next reload reports it.
  if (const auto rules = detect::yaml_files_at({program.name})) std::ranges::copy(*rules, std::back_inserter(files));
  return files;
}

void report_skipped_sql(const std::vector<std::string>& paths, Session& session) {
  std::vector<std::string> skipped, programs;
  for (const std::string& path : paths) {
    const Result<std::vector<std::string>> files = detect::rule_files_at(path, &vpl::is_program_path);
    for (const std::string& file : files ? *files : std::vector<std::string>()) {
      if (file == path || file.ends_with(detect::rule_extension)) programs.push_back(file);
      else if (holds_valid_query(file)) skipped.push_back(file);
    }
  }
  if (skipped.empty()) return;
  for (const std::string& path : programs) {
    const Result<std::string> text = read_program(path);
    for (const std::string& loaded : files_of({.name = path, .text = text ? *text : ""}, session)) {
      std::error_code error;
      std::erase_if(skipped, [&](const std::string& file) { return std::filesystem::equivalent(file, loaded, error); });
    }
  }
  if (skipped.empty()) return;
  session.error.write(
      fmt::format("warning: skipped {}, such as {}, because SQL is not loaded from directories. Hint: "
                  "import each SQL rule in a .vpl file\n",
                  counted(skipped.size(), "SQL file"), one_line(skipped.front())));
}

void report_untranslated(const detect::SigmaRules& sigma, bool lists_all, Session& session) {
  if (sigma.omits_mappings)
    session.error.write(
        "warning: the built-in mappings are not applied, because the rules would exceed the size limit of a program. "
        "Hint: load fewer rule files at once\n");
  const std::size_t total = sigma.rejections.size(), shown = lists_all ? total : std::min<std::size_t>(total, 10);
  for (const sigma::Rejection& each : std::span(sigma.rejections).first(shown)) {
    const std::string title = each.title.empty() ? "" : fmt::format(" ({})", each.title);
    session.error.write(one_line(fmt::format("warning: {}{} was not translated: {}", each.file, title, each.reason)) +
                        "\n");
  }
  if (shown < total)
    session.error.write(fmt::format("warning: {} not translated. Hint: `varpulis import sigma` lists all\n",
                                    counted(total - shown, "more rule")));
  if (!lists_all || sigma.empty()) return;
  for (const std::string& file : sigma.other_files)
    session.error.write(fmt::format("note: {} is not a Sigma rule and was ignored\n", one_line(file)));
}

std::string translation_summary(const detect::SigmaRules& sigma) {
  std::string text = fmt::format("Sigma: {} translated, {} not translated", counted(sigma.rules.size(), "rule"),
                                 grouped(sigma.rejections.size()));
  if (sigma.deselected > 0) text += fmt::format(", {} not selected", grouped(sigma.deselected));
  if (!sigma.other_files.empty())
    text += fmt::format(", {} ignored", counted(sigma.other_files.size(), "other YAML file"));
  return text + "\n";
}

}  // namespace varpulis::app
