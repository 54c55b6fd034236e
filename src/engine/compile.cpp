#include "engine/compile.h"

#include <map>
#include <set>

#include "base/hinted_message.h"
#include "engine/attached_outside.h"
#include "os/path.h"
#include "plan/division.h"
#include "plan/make_plan.h"
#include "plan/waits.h"
#include "sema/check_outputs.h"
#include "sema/parser_options.h"
#include "sema/secret_places.h"
#include "sema/sql_names.h"
#include "sql/embedded_sql.h"
#include "sql/translate.h"
#include "vpl/attached_files.h"

namespace varpulis::engine {
namespace {

/// The folder of a path, with its slash; empty for a bare file name.
std::string folder_of(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  return slash == std::string::npos ? std::string() : path.substr(0, slash + 1);
}

/// `a/./b/../c` as `a/c`, so that one file has one name.
std::string normalize(const std::string& given) {
  const std::string path = os::with_slashes(given), root = path.substr(0, os::root_length(path));
  const bool absolute = root.ends_with('/');
  std::vector<std::string> parts;
  for (std::size_t begin = root.size(); begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    std::string part = path.substr(begin, end - begin);
    if (part == ".." && !parts.empty() && parts.back() != "..") parts.pop_back();
    else if (part == ".." ? !absolute : (!part.empty() && part != ".")) parts.push_back(std::move(part));
    begin = end + 1;
  }
  return root + fmt::format("{}", fmt::join(parts, "/"));
}

/// Parses a program and what it imports, depth first, so that imported declarations come before the importing file's.
class Loader {
 public:
  Loader(Compilation& into, const catalog::Catalog& catalog, const CompileOptions& options)
      : into_(into), options_(options), parser_options_(sema::parser_options(catalog)) {}

  void load(std::string name, std::string text) {
    const std::string path = normalize(name);
    const std::uint32_t file = into_.sources.add(std::move(name), std::move(text));
    files_[path] = file;
    chain_.push_back(path);
    vpl::Program program = parse(file);
    add_statements(std::move(program.statements));
    if (file == 0) into_.program.comments = std::move(program.comments);
    chain_.pop_back();
  }

  /// Makes diagnostics point into the text that the caller has.
  void relocate_diagnostics() const {
    const auto relocate = [&](SourceSpan& at) {
      const auto found = embedded_.find(at.file);
      if (found != embedded_.end()) at = found->second.in_importer(at, into_.sources);
    };
    for (Diagnostic& each : into_.diagnostics.all()) {
      relocate(each.at);
      for (Label& label : each.labels) relocate(label.at);
      for (Fix& fix : each.fixes) relocate(fix.at);
    }
  }

 private:
  /// The name decides only which errors are reported, because a server stores just the text.
  [[nodiscard]] bool is_sql_file(std::uint32_t file) const {
    const std::string_view text = into_.sources.text(file);
    if (sql::is_sql(text)) return true;
    if (!into_.sources.name(file).ends_with(".sql")) return false;
    Diagnostics of_vpl;
    static_cast<void>(vpl::parse(text, parser_options_, of_vpl));
    return of_vpl.has_errors();
  }

  vpl::Program parse(std::uint32_t file) {
    const std::string_view text = into_.sources.text(file);
    parser_options_.file = file;
    const sql::Options of_sql{.other_streams = streams_,
                              .input_ends = options_.input_ends.value_or(options_.purpose == sema::Purpose::simulate)};
    vpl::Program program = is_sql_file(file) ? sql::translate(text, file, into_.diagnostics, of_sql)
                                             : vpl::parse(text, parser_options_, into_.diagnostics);
    for (const vpl::Statement& statement : program.statements) {
      if (const auto* stream = std::get_if<vpl::StreamDeclaration>(&statement.node))
        streams_.push_back(stream->name.text);
    }
    return program;
  }

  /// Embedded SQL is loaded at its position, so that a deployed program keeps the order of its streams.
  void add_statements(std::vector<vpl::Statement> statements) {
    std::map<SourceSpan, sql::EmbeddedSql> pending;  // by import, which a loop may repeat
    for (const vpl::Statement& statement : statements) {
      const auto* import = std::get_if<vpl::ImportStatement>(&statement.node);
      if (import == nullptr || pending.contains(statement.at)) continue;
      if (auto embedded = sql::EmbeddedSql::of(statement, into_.sources)) pending[statement.at] = std::move(*embedded);
      else follow(*import);
    }
    for (vpl::Statement& statement : statements) {
      if (auto node = pending.extract(statement.at)) {
        const sql::EmbeddedSql& embedded = embedded_[into_.sources.size()] = std::move(node.mapped());
        load(embedded.name, embedded.text);
      }
      into_.program.statements.push_back(std::move(statement));
    }
  }

  void follow(const vpl::ImportStatement& import) {
    const bool absolute = os::has_root(import.path);
    const std::string path = normalize(absolute ? import.path : folder_of(chain_.back()) + import.path);
    if (const auto open = std::ranges::find(chain_, path); open != chain_.end()) {
      auto& diagnostic =
          into_.diagnostics.error("E190", import.path_at, fmt::format("circular import of '{}'", import.path));
      std::string loop;
      for (auto each = open; each != chain_.end(); ++each) loop += *each + " -> ";
      diagnostic.help = fmt::format("the cycle is {}{}; move the shared declarations into a separate file", loop, path);
      return;
    }
    if (files_.contains(path)) return;  // each file once
    if (chain_.size() > import_depth_max) {
      into_.diagnostics
          .error("E191", import.path_at, fmt::format("imports are nested more than {} levels deep", import_depth_max))
          .help = "import the file from the main program, or from a file closer to it";
      return;
    }
    if (!options_.read_file) {
      into_.diagnostics
          .error("E192", import.path_at,
                 fmt::format("cannot import '{}': this program has no directory to import from", import.path))
          .help = "copy the imported declarations into the program";
      return;
    }
    Result<std::string> text = options_.read_file(path);
    if (!text.ok()) {
      const std::string hinted =
          with_default_hint(text.error().message(), "paths are relative to the directory of the importing file");
      const std::string cause = without_hint(hinted);
      into_.diagnostics.error("E192", import.path_at, fmt::format("cannot import '{}': {}", import.path, cause)).help =
          hinted.substr(cause.size() + hint_marker.size());
      return;
    }
    load(path, std::move(text).value());
  }

  Compilation& into_;
  const CompileOptions& options_;
  vpl::ParserOptions parser_options_;
  std::map<std::string, std::uint32_t> files_;  // by normalized path
  std::vector<std::string> chain_;              // files being loaded, outermost first
  std::vector<std::string> streams_;            // the names declared so far
  std::map<std::size_t, sql::EmbeddedSql> embedded_;  // by file
};

/// The fixes of the analysis are written in VPL. `first`: the index of its first diagnostic.
void remove_fixes_of_sql(Compilation& compilation, std::size_t first) {
  std::vector<bool> is_sql(compilation.sources.size());
  for (std::uint32_t file = 0; file < is_sql.size(); ++file) is_sql[file] = sql::is_sql(compilation.sources.text(file));
  for (Diagnostic& each : std::span(compilation.diagnostics.all()).subspan(first))
    std::erase_if(each.fixes, [&](const Fix& fix) -> bool { return is_sql[fix.at.file]; });
}

/// The author of a confined program does not know the directory in which its files are.
void name_files_as_written(const std::vector<sema::NamedFile>& files, const sema::Outside& outside,
                           Diagnostics& diagnostics) {
  if (!outside.file || diagnostics.all().empty()) return;
  for (const sema::NamedFile& file : files) {
    const Result<std::string> placed = outside.file(file.path);
    if (!placed || placed->empty()) continue;
    for (Diagnostic& each : diagnostics.all()) {
      for (std::string* const text : {&each.message, &each.help}) {
        for (std::size_t at = text->find(*placed); at != std::string::npos;
             at = text->find(*placed, at + file.path.size()))
          text->replace(at, placed->size(), file.path);
      }
    }
  }
}

}  // namespace

Compilation compile(std::string name, std::string text, const catalog::Catalog& catalog, const CompileOptions& options) {
  Compilation compilation;
  Loader loader(compilation, catalog, options);
  loader.load(std::move(name), std::string(vpl::AttachedFiles(text).program()));
  const std::size_t syntax_diagnostics = compilation.diagnostics.all().size();
  sema::resolve_sql_tables(compilation.program, compilation.diagnostics);
  sema::BoundProgram program =
      sema::analyze(compilation.program, catalog,
                    {.purpose = options.purpose,
                     .records_matches = options.records_matches,
                     .recorded_events_max = options.recorded_events_max,
                     .outside = with_attached_files(options.outside, text, &compilation.diagnostics),
                     .explains = options.explains,
                     .notes = options.notes},
                    compilation.diagnostics);
  name_files_as_written(program.files, options.outside, compilation.diagnostics);
  if (!compilation.diagnostics.has_errors()) {
    sema::check_outputs(compilation.program, catalog, compilation.diagnostics);
    const plan::PlanOptions planning{.fast_paths = options.fast_paths, .explains = options.explains};
    compilation.plan = plan::make_plan(std::move(program), planning);
    plan::report_division(*compilation.plan, compilation.diagnostics);
    plan::report_waits(*compilation.plan, compilation.diagnostics);
  }
  remove_fixes_of_sql(compilation, syntax_diagnostics);
  loader.relocate_diagnostics();
  compilation.diagnostics.sort();
  if (!compilation.diagnostics.all().empty()) sema::hide_secrets(compilation.sources, catalog);
  return compilation;
}

}  // namespace varpulis::engine
