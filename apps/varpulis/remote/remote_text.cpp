#include "apps/varpulis/remote/remote_text.h"

#include "base/digits.h"
#include "base/hinted_message.h"
#include "data/members.h"
#include "sema/secret_places.h"
#include "sql/embedded_sql.h"
#include "sql/translate.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

bool is_about_import(const Diagnostic& diagnostic) { return diagnostic.code == "E190" || diagnostic.code == "E191" || diagnostic.code == "E192"; }

std::int64_t number_of(const data::Map& map, std::string_view name) {
  const data::Value* const value = map.find(name);
  return value != nullptr && value->kind() == data::Kind::integer ? value->as_integer() : 1;
}

vpl::TextStyle style(bool is_colored) { return {.layout = vpl::TextLayout::check, .color = is_colored}; }

/// In the order of the compiler: an imported file comes before the file that imports it.
std::vector<std::uint32_t> files_to_send(const engine::Compilation& compilation) {
  const vpl::SourceMap& sources = compilation.sources;
  std::vector<std::uint32_t> files;
  const auto add = [&](std::uint32_t file) {
    if (std::ranges::find(files, file) == files.end()) files.push_back(file);
  };
  for (const vpl::Statement& statement : compilation.program.statements) add(statement.at.file);
  for (std::uint32_t file = 0; file < sources.size(); ++file) {
    if (file == 0 || sql::is_sql(sources.text(file))) add(file);  // invalid SQL may have no statements
  }
  for (const vpl::Statement& statement : compilation.program.statements) {
    if (const auto embedded = sql::EmbeddedSql::of(statement, sources))
      std::erase_if(files, [&](std::uint32_t file) { return sources.text(file) == embedded->text; });
  }
  return files;
}

/// Prints the diagnostics of an invalid program.
Error rejection_of(const api_client::Client::Answer& answer, const RemoteText& text, Session& session) {
  if (answer.rejection().code == "payload_too_large")
    return {ErrorCode::limit_exceeded,
            fmt::format("{} has {} bytes of VPL, which the server rejected: {}. Hint: divide the rules among "
                        "several pipelines, or use `varpulis run`",
                        text.path(), grouped(text.text().size()), without_hint(answer.refusal().message()))};
  const std::string findings = text.findings(objects_member(answer.body, "diagnostics"), session.error.is_colored());
  if (findings.empty()) return answer.refusal();
  session.error.write(findings);
  return {
      ErrorCode::invalid_data,
      text.path() + " is invalid, so nothing was changed on the server. Hint: fix the errors above and deploy again"};
}

}  // namespace

Result<RemoteText> RemoteText::read(const std::string& path, Session& session) {
  VARPULIS_TRY(std::string text, read_program(path));
  return of({.name = path, .text = std::move(text)}, session);
}

Result<RemoteText> RemoteText::of(const ProgramText& program, Session& session, ServerFiles server_files) {
  const std::string& path = program.name;
  engine::Compilation compilation = compile(program, sema::Purpose::check, session);
  Diagnostics imports;
  for (const Diagnostic& each : compilation.diagnostics.all()) {
    if (is_about_import(each)) imports.add(each);
  }
  if (imports.has_errors()) {
    session.error.write(vpl::render_text(imports, compilation.sources, style(session.error.is_colored())));
    return Error(ErrorCode::invalid_data, fmt::format("{} in {}", counted(imports.count(Severity::error), "error"), path));
  }
  sema::hide_secrets(compilation.sources, session.catalog);
  RemoteText remote(path, std::move(compilation));
  if (remote.plan()) {
    VARPULIS_TRY(remote.uploads_, attach_files(remote.text_, *remote.plan(), path, server_files, session));
  }
  return remote;
}

RemoteText::RemoteText(std::string path, engine::Compilation compilation) : path_(std::move(path)), compilation_(std::move(compilation)) {
  const std::vector<std::uint32_t> files = files_to_send(compilation_);
  std::uint32_t line = 1;
  for (const std::uint32_t file : files) {
    std::string text = without_imports(file);
    const bool is_embedded = file > 0 && sql::is_sql(text);
    if (is_embedded) {
      text = sql::EmbeddedSql::write(compilation_.sources.name(file), text);
    } else if (files.size() > 1) {
      text_ += fmt::format("# {}\n", one_line(compilation_.sources.name(file)));
      ++line;
      if (!text.ends_with('\n')) text += '\n';
    }
    parts_.push_back({.file = file, .first_line = is_embedded ? line + 1 : line, .is_embedded = is_embedded});
    line += static_cast<std::uint32_t>(std::ranges::count(text, '\n'));
    text_ += text;
  }
}

/// With blanks in their place, so that all else stays where it is.
std::string RemoteText::without_imports(std::uint32_t file) const {
  std::string text(compilation_.sources.text(file));
  for (const vpl::Statement& statement : compilation_.program.statements) {
    if (statement.at.file != file || !std::holds_alternative<vpl::ImportStatement>(statement.node)) continue;
    if (sql::EmbeddedSql::of(statement, compilation_.sources)) continue;
    for (std::uint32_t i = statement.at.begin; i < statement.at.end; ++i) {
      if (text[i] != '\n') text[i] = ' ';
    }
  }
  return text;
}

bool RemoteText::has_streams() const {
  return !compilation_.plan || !compilation_.plan->stages.empty();
}

std::string RemoteText::findings(const std::vector<data::Map>& diagnostics, bool is_colored) const {
  Diagnostics all;
  for (const data::Map& given : diagnostics) {
    const std::string severity = text_member(given, "severity");
    Diagnostic diagnostic{.code = text_member(given, "code"),
                          .severity = severity == "error"     ? Severity::error
                                      : severity == "warning" ? Severity::warning
                                                              : Severity::note,
                          .message = text_member(given, "message"),
                          .at = span_of(given),
                          .label = text_member(given, "label"),
                          .help = text_member(given, "help")};
    for (const data::Map& label : objects_member(given, "labels"))
      diagnostic.labels.push_back({.at = span_of(label), .message = text_member(label, "message")});
    for (const data::Map& fix : objects_member(given, "fixes")) {
      diagnostic.fixes.push_back(
          {.at = span_of(fix), .replacement = text_member(fix, "replacement"), .title = text_member(fix, "title")});
    }
    all.add(std::move(diagnostic));
  }
  return vpl::render_text(all, compilation_.sources, style(is_colored));
}

std::string RemoteText::warnings(bool is_colored) const {
  Diagnostics warnings;
  for (const Diagnostic& each : compilation_.diagnostics.all()) {
    if (each.severity == Severity::warning) warnings.add(each);
  }
  return vpl::render_text(warnings, compilation_.sources, style(is_colored));
}

SourceSpan RemoteText::span_of(const data::Map& place) const {
  const std::int64_t line = number_of(place, "line");
  // The last part that begins before it; a place beyond the text is at its end.
  const Part* part = &parts_.front();
  for (const Part& each : parts_) {
    if (each.first_line <= line) part = &each;
  }
  const std::uint32_t begin = offset_of(*part, line, number_of(place, "column"));
  return {.file = part->file, .begin = begin, .end = std::max(begin, offset_of(*part, number_of(place, "end_line"), number_of(place, "end_column")))};
}

std::uint32_t RemoteText::offset_of(const Part& part, std::int64_t line, std::int64_t column) const {
  const std::string_view text = compilation_.sources.text(part.file);
  const std::int64_t last = std::ranges::count(text, '\n') + 1;
  std::size_t at = compilation_.sources.line_begin(part.file, static_cast<std::uint32_t>(std::clamp<std::int64_t>(line - part.first_line + 1, 1, last)));
  if (part.is_embedded) column -= std::ssize(sql::EmbeddedSql::line_prefix);
  // Columns count characters.
  for (std::int64_t i = 1; i < column && at < text.size() && text[at] != '\n'; ++i) {
    do ++at;
    while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80U);
  }
  return static_cast<std::uint32_t>(at);
}

api_client::ApiResult<Deployed> deploy_text(api_client::Client& server, const std::string& name, const RemoteText& text,
                                            const api_client::Pipeline* former, Session& session,
                                            const JsonObject& settings) {
  VARPULIS_TRY(const api_client::Client::Answer answer, deploy_source(server, name, text.text(), former, settings));
  if (answer.is_refusal()) return {rejection_of(answer, text, session), answer.rejection()};
  session.error.write(text.warnings(session.error.is_colored()));
  for (const std::string& warning : data::texts_member(answer.body, "warnings"))
    session.error.write(fmt::format("warning: {}\n", warning));
  api_client::Pipeline program = former != nullptr ? *former : api_client::pipeline_of(answer.body);
  if (program.id.empty()) return server.stranger();
  report_unused_uploads(server, program, text.uploads(), session);
  if (former != nullptr) return Deployed{.program = *former, .state = StateReport::of(answer.body, *former)};
  return Deployed{.program = std::move(program)};
}

Result<StateReport> preview_text(api_client::Client& server, const RemoteText& text, const api_client::Pipeline& former,
                                 bool is_required, Session& session) {
  const auto answer = server.call("POST", former.path("/plan"), JsonObject().set("source", text.text()).text());
  if (answer && !answer->is_refusal()) return StateReport::of(answer->body, former);
  if (is_required && answer && answer->rejection().code == "parse_error") return rejection_of(*answer, text, session);
  const Error failure = answer ? answer->refusal() : answer.error();
  return StateReport{.uncertainty = fmt::format("the preview failed: {}", one_line(without_hint(failure.message())))};
}

}  // namespace varpulis::app
