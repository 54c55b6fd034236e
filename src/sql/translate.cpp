#include "sql/translate.h"

#include <map>
#include <set>

#include "sql/codes.h"
#include "sql/insert_query.h"
#include "sql/script_names.h"
#include "sql/table_columns.h"
#include "sql/token_cursor.h"
#include "sql/translate_query.h"
#include "sql/unused_fields.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// Names for streams that differ from those of tables, views and other streams.
class StreamNames {
 public:
  StreamNames(const Script& script, std::span<const std::string> streams) {
    for (const std::string& name : streams) taken_.insert(ascii_upper(name));
    for (const TableDefinition& table : script.tables) taken_.insert(ascii_upper(table.name.text));
    for (const ScriptQuery& query : script.queries) {
      taken_.insert(ascii_upper(query.named.alias.name.text));
      for (const Identifier& table : tables_read(*query.named.query)) taken_.insert(ascii_upper(table.text));
    }
  }

  /// `Query`, `Query2` and so on for the stem `Query`.
  std::string next(const std::string& stem) {
    for (std::size_t& count = counts_[stem];;) {
      std::string name = ++count == 1 ? stem : fmt::format("{}{}", stem, count);
      if (taken_.insert(ascii_upper(name)).second) return name;
    }
  }

 private:
  std::set<std::string> taken_;
  std::map<std::string, std::size_t> counts_;
};

/// `.from(connector)` or `.to(connector)`
vpl::Call connector_call(std::string op, const vpl::Name& connector) {
  return nodes::operator_call(std::move(op), nodes::list(nodes::argument(nodes::name(connector.text, connector.at))),
                              connector.at);
}

/// Each step returns false after an error.
class ScriptTranslation {
 public:
  ScriptTranslation(Script& script, const TableUses& uses, const Options& options, Diagnostics& diagnostics)
      : script_(script),
        uses_(uses),
        uses_files_(options.input_ends),
        names_(script, options.other_streams),
        errors_(diagnostics.count(Severity::error)),
        file_{.diagnostics = diagnostics, .input_ends = options.input_ends} {}

  /// Empty after an error.
  std::vector<vpl::Statement> run() {
    for (const TableDefinition& table : script_.tables) add_table(table);
    report_unopened_connectors();
    for (const ScriptQuery& query : script_.queries) {
      const Identifier& name = query.named.alias.name;
      if (query.is_insert ? !uses_.of(name).readers.empty() : !name.text.empty())
        file_.views.push_back({.name = name, .is_insert = query.is_insert});
    }
    if (!is_valid() || !std::ranges::all_of(script_.queries, [this](ScriptQuery& each) { return add_query(each); }))
      return {};
    for (const Output& output : outputs_) emit(output);
    for (auto& [table, sink] : sinks_) statements_.push_back({std::move(sink.declaration), script_.tables[table].at});
    remove_unused_fields(file_.streams);
    for (std::size_t i = 0; i < file_.streams.size(); ++i)
      statements_.push_back({std::move(file_.streams[i]), spans_[i]});
    return std::move(statements_);
  }

 private:
  /// The last stream of a statement.
  struct Output {
    std::size_t stream = 0;
    Flow flow;
    std::optional<std::size_t> view = {};  // it emits only if no statement reads the view
    std::optional<vpl::Name> type = {};    // of its rows; none: the name of the stream
    const TableConnector* sink = nullptr;
  };

  void add_table(const TableDefinition& table) {
    const TableUse use = uses_.of(table.name);
    if (use.writers.empty()) {
      if (!use.readers.empty()) add_source(table);
      return;
    }
    if (!use.readers.empty() && is_changelog_table(table)) {
      file_.diagnostics
          .error(code::unsupported, table.name.at,
                 fmt::format("the changelog table `{}` cannot be both written and read", table.name.text))
          .help = "define the inserted query as a view, and read that view instead";
    } else if (!use.readers.empty()) {
      report_ignored(file_.diagnostics, uses_files_ ? Severity::note : Severity::warning, table.name.at,
                     fmt::format("queries on table `{}` read only the rows that this script inserts", table.name.text),
                     uses_files_ ? "" : "to read the rows of other producers too, run the queries as a second script");
      if (!names_supported_connector(table)) return;
    }
    if (auto sink = table_connector(table, TableRole::sink, uses_files_, file_.diagnostics))
      sinks_.emplace(index_of(table), std::move(*sink));
  }

  void add_source(const TableDefinition& table) {
    std::optional<TableConnector> source = table_connector(table, TableRole::source, uses_files_, file_.diagnostics);
    const auto stored = [&](const ColumnDefinition& column) {
      return source_value(table, column, source ? &*source : nullptr, file_.diagnostics);
    };
    DeclaredTable declared{.name = table.name, .columns = column_values(table, stored, file_.diagnostics)};
    for (const Identifier& key : table.primary_key) declared.primary_key.push_back(table.find(key)->name);
    declared.is_changelog = is_changelog_table(table);
    if (table.watermark) {
      declared.time_attribute = table.find(table.watermark->column)->name;
      if (!uses_files_) declared.out_of_order = table.watermark->delay;  // files are sorted
    }
    statements_.push_back({event_declaration(table, declared.columns), table.at});
    if (source) {
      check_topic(table, source->topic);
      declared.connect = [name = source->declaration.name] { return connector_call("from", name); };
      statements_.push_back({std::move(source->declaration), table.at});
    }
    file_.tables.push_back(std::move(declared));
  }

  /// Sources give a message the type that the last segment of its topic names, if the program reads that type.
  void check_topic(const TableDefinition& table, std::string_view topic) {
    const Identifier type{.text = std::string(topic.substr(topic.rfind('.') + 1)), .is_quoted = true};
    if (is_same_name(type, table.name) || uses_.of(type).readers.empty()) return;
    file_.diagnostics
        .error(
            code::unsupported, table.name.at,
            fmt::format("the topic '{}' of table `{}` has the name of another table or view", topic, table.name.text))
        .help = fmt::format("rename `{}`, which would receive these messages", type.text);
  }

  void report_unopened_connectors() {
    const auto first = std::ranges::find_if(script_.tables, names_supported_connector);
    if (!uses_files_ || first == script_.tables.end()) return;
    report_ignored(file_.diagnostics, Severity::note, first->name.at,
                   "the input files replace the connectors of this script, and inserted rows are printed");
  }

  bool add_query(ScriptQuery& query) {
    if (query.is_insert) return add_insert(std::move(query.named));
    const Identifier& view = query.named.alias.name;
    if (!view.text.empty()) return add_view(query.named);
    return add_streams(query.named, {names_.next("Query"), query.named.query->at});
  }

  bool add_view(const NamedQuery& statement) {
    const std::size_t view = views_++;
    if (!add_streams(statement, {statement.alias.name.text, statement.alias.name.at})) return false;
    file_.views[view].flow = outputs_.back().flow;
    outputs_.back().view = view;
    return true;
  }

  bool add_insert(NamedQuery insert) {
    const TableAlias written = insert.alias;
    const InsertTarget target = target_of(written.name);
    const TableUse use = uses_.of(written.name);
    const bool is_read = !use.readers.empty();
    const Identifier& table = target.table != nullptr ? target.table->name : first_spelling(written.name);
    const NamedQuery statement = insert_query(std::move(insert), target, is_read, file_.diagnostics);
    const vpl::Name type{table.text, written.name.at};
    const vpl::Name name = use.writers.size() == 1 ? type : vpl::Name{names_.next(table.text + "_insert"), type.at};
    if (!is_valid() || !(is_read ? add_view(statement) : add_streams(statement, name))) {
      explain_column_count(written, target.table, file_.diagnostics);
      return false;
    }
    if (use.writers.size() > 1) outputs_.back().type = type;
    if (target.connector == nullptr) return true;
    if (is_read) {
      const NamedQuery copy = insert_query(copy_to_sink(*target.table, statement.at), target, false, file_.diagnostics);
      if (!add_streams(copy, {names_.next(table.text + "_insert"), type.at})) return false;
    }
    outputs_.back().sink = target.connector;
    return true;
  }

  bool add_streams(const NamedQuery& statement, const vpl::Name& name) {
    std::optional<Flow> flow = translate_statement(statement, name, file_);
    if (!flow) return false;
    spans_.resize(file_.streams.size(), statement.at);
    outputs_.push_back({.stream = file_.streams.size() - 1, .flow = std::move(*flow)});
    return true;
  }

  void emit(const Output& output) {
    if (output.view && file_.views[*output.view].is_read) return;
    vpl::StreamDeclaration& stream = file_.streams[output.stream];
    emit_rows(stream, output.flow);
    if (output.type) std::get<vpl::Call>(stream.links.back()).as_type = output.type;
    if (output.sink != nullptr) stream.links.emplace_back(connector_call("to", output.sink->declaration.name));
  }

  [[nodiscard]] InsertTarget target_of(const Identifier& name) const {
    const auto table = std::ranges::find_if(script_.tables,
                                            [&](const TableDefinition& each) { return is_same_name(name, each.name); });
    if (table == script_.tables.end()) return {};
    const auto sink = sinks_.find(index_of(*table));
    return {.table = &*table, .connector = sink == sinks_.end() ? nullptr : &sink->second};
  }

  /// Of a target without a definition.
  const Identifier& first_spelling(const Identifier& name) {
    return spellings_.try_emplace(name.canonical(), name).first->second;
  }

  [[nodiscard]] std::size_t index_of(const TableDefinition& table) const {
    return static_cast<std::size_t>(&table - script_.tables.data());
  }

  [[nodiscard]] bool is_valid() const { return file_.diagnostics.count(Severity::error) == errors_; }

  Script& script_;
  const TableUses& uses_;
  bool uses_files_;
  StreamNames names_;
  std::size_t errors_;  // before this file
  FileTranslation file_;
  std::vector<vpl::Statement> statements_;
  std::vector<SourceSpan> spans_;                // of the statement of each stream
  std::map<std::size_t, TableConnector> sinks_;  // by table
  std::map<std::string, Identifier> spellings_;
  std::vector<Output> outputs_;
  std::size_t views_ = 0;  // translated so far
};

void report_ignored_statements(const Script& script, Diagnostics& diagnostics) {
  std::vector<std::string_view> names;
  for (const Identifier& statement : script.ignored) {
    if (std::ranges::count(names, statement.text) == 0) names.emplace_back(statement.text);
  }
  if (names.empty()) return;
  report_ignored(diagnostics, Severity::note, script.ignored.front().at,
                 fmt::format("ignoring statements that do not affect the results: {}", fmt::join(names, ", ")));
}

void report_ignored_hint(const vpl::Comment& comment, Diagnostics& diagnostics) {
  if (!comment.text.starts_with("/*+")) return;
  const std::string hints = ascii_upper(comment.text);
  if (hints.find("OPTIONS") != std::string::npos) {
    report_ignored(diagnostics, Severity::note, comment.at, "ignoring the hint OPTIONS",
                   "put the options into CREATE TABLE");
  }
  if (hints.find("STATE_TTL") != std::string::npos) {
    report_ignored(diagnostics, Severity::warning, comment.at, "ignoring the hint STATE_TTL",
                   "state does not expire by the wall clock, so bound it with a window or an interval");
  }
}

}  // namespace

vpl::Program translate(std::string_view text, std::uint32_t file, Diagnostics& diagnostics, const Options& options) {
  const std::size_t errors = diagnostics.count(Severity::error);
  TokenCursor tokens(text, file, diagnostics);
  Script script = parse_script(tokens);
  if (script.queries.empty() && diagnostics.count(Severity::error) == errors) {
    diagnostics.error(code::invalid, tokens.peek().at, "the script has no query").help =
        "add SELECT, CREATE VIEW or INSERT INTO; a table is visible only in its own file";
  }
  const TableUses uses(script);
  check_script_names(script, uses, text, diagnostics);
  vpl::Program program;
  if (diagnostics.count(Severity::error) > errors) return program;
  report_ignored_statements(script, diagnostics);
  program.statements = ScriptTranslation(script, uses, options, diagnostics).run();
  for (const SourceSpan at : tokens.comments()) {
    program.comments.push_back({.text = std::string(text.substr(at.begin, at.size())), .at = at});
    report_ignored_hint(program.comments.back(), diagnostics);
  }
  return program;
}

}  // namespace varpulis::sql
