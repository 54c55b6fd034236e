#include "apps/varpulis/input/program_file.h"

#include "apps/varpulis/cli/credentials.h"
#include "library/credential_reference.h"
#include "os/text_file.h"
#include "sql/embedded_sql.h"
#include "vpl/attached_files.h"
#include "vpl/render_text.h"

namespace varpulis::app {

Positional program_argument() {
  return {
      .name = "FILE", .kind = ValueKind::file, .summary = "Program file, or - for standard input", .required = true};
}

Option format_option(std::string_view summary, std::vector<std::string_view> choices) {
  return {.name = "format",
          .kind = ValueKind::choice,
          .value_name = "FORMAT",
          .default_value = "text",
          .summary = summary,
          .choices = std::move(choices)};
}

sema::Outside outside_of(const Session& session) {
  sema::Outside outside;
  outside.credential = [&session](std::string_view reference) -> Result<std::string> {
    return resolve_credential(reference, session.environment);
  };
  outside.profile = [&session](const std::string& name) { return credentials_of(name, session); };
  if (session.secrets != nullptr) outside.keep_secret = [&session](std::string_view secret) { session.secrets->add(secret); };
  return outside;
}

engine::Compilation compile(const ProgramText& program, sema::Purpose purpose, const Session& session, bool records_matches) {
  engine::CompileOptions options;
  options.records_matches = records_matches;
  options.purpose = purpose;
  options.input_ends = program.input_ends;
  if (purpose != sema::Purpose::check) options.outside = outside_of(session);
  options.outside.answers = program.answers;
  options.read_file = [&program](const std::string& path) { return program.read_import(path); };
  return engine::compile(program.name, program.text, session.catalog, options);
}

std::shared_ptr<const plan::Plan> load(const ProgramText& program, sema::Purpose purpose, Session& session,
                                       std::string* findings, bool records_matches) {
  const engine::Compilation compilation = compile(program, purpose, session, records_matches);
  if (compilation.diagnostics.has_errors()) {
    session.out.flush();
    session.error.write(fmt::format("Error: Load error: {} in {}\n",
                                    counted(compilation.diagnostics.count(Severity::error), "error"), program.name));
  }
  session.error.write(diagnostic_text(compilation.diagnostics, compilation.sources, session.error.is_colored()));
  if (findings != nullptr) *findings = diagnostic_text(compilation.diagnostics, compilation.sources, false);
  return compilation.plan;
}

namespace {

std::vector<std::string> source_files_of(const engine::Compilation& compilation) {
  std::vector<std::string> files;
  for (std::uint32_t file = 0; file < compilation.sources.size(); ++file) files.push_back(compilation.sources.name(file));
  for (const vpl::Statement& statement : compilation.program.statements) {
    if (const auto embedded = sql::EmbeddedSql::of(statement, compilation.sources))
      files.erase(std::remove(files.begin() + 1, files.end(), embedded->name), files.end());
  }
  return files;
}

}  // namespace

std::vector<std::string> files_of(const ProgramText& program, const Session& session) {
  const engine::Compilation compilation = compile(program, sema::Purpose::simulate, session);
  std::vector<std::string> files = source_files_of(compilation);
  if (!compilation.plan) return files;
  for (const sema::NamedFile& file : compilation.plan->files) {
    if (file.content) files.push_back(file.path);
  }
  return files;
}

Result<live::ProgramFiles> version_of(const ProgramText& program, const Session& session) {
  live::ProgramFiles version{.files = {{.name = program.name, .text = program.text}}};
  const engine::Compilation compilation = compile(program, sema::Purpose::simulate, session);
  // Journaled input must find the tables as they were.
  for (const sema::NamedFile& file : compilation.plan ? compilation.plan->files : std::vector<sema::NamedFile>()) {
    if (file.content) vpl::AttachedFiles::append(version.files.front().text, file.path, *file.content);
  }
  const std::vector<std::string> names = source_files_of(compilation);
  for (std::size_t i = 1; i < names.size(); ++i) {
    VARPULIS_TRY(std::string text, program.read_import(names[i]));
    version.files.push_back({.name = names[i], .text = std::move(text)});
  }
  return version;
}

whynot::Case case_of(const ProgramText& program, decltype(whynot::Case::open_events) open_events,
                     const Session& session, sema::Outside outside) {
  outside.answers = program.answers;
  return {.name = program.name,
          .text = program.text,
          .read_file = [program](const std::string& path) { return program.read_import(path); },
          .open_events = std::move(open_events),
          .catalog = session.catalog,
          .outside = std::move(outside),
          .input_ends = program.input_ends};
}

}  // namespace varpulis::app
