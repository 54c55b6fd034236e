// Statements.
#include "sql/codes.h"
#include "sql/flow.h"
#include "sql/parser.h"
#include "sql/script_syntax.h"

namespace varpulis::sql {
namespace {

/// The hint for a setting of Flink that would change the results; empty for other settings.
std::string_view setting_alternative(const TableOption& setting) {
  const std::string value = ascii_upper(setting.value);
  const bool is_zero = value.find_first_of("123456789") == std::string::npos;
  if (setting.key == "table.local-time-zone" && !is_among(value, {"UTC", "GMT", "Z", "ETC/UTC", "+00:00", "GMT+00:00"}))
    return "remove it; windows and calendar functions use UTC, and `--time-zone` sets the zone of input times";
  if (setting.key == "table.exec.state.ttl" && !is_zero)
    return "remove it; state does not expire by the wall clock, so bound it with a window, an interval or WITHIN";
  if (setting.key.starts_with("table.exec.emit.") && (value == "TRUE" || !is_zero))
    return "remove it; each window is emitted once, and CUMULATE gives early results";
  if (setting.key == "table.exec.sink.not-null-enforcer" && value == "DROP")
    return "remove it, and filter the rows with IS NOT NULL";
  if (setting.key == "table.exec.sink.type-length-enforcer" && value != "IGNORE")
    return "remove it, and shorten the strings with SUBSTRING";
  if ((setting.key == "table.sql-dialect" && value != "DEFAULT") ||
      (setting.key == "table.exec.legacy-cast-behaviour" && value != "DISABLED"))
    return "remove it; only the default of this setting is supported";
  return {};
}

class ScriptParser {
 public:
  explicit ScriptParser(TokenCursor& in) : in_(in) {}

  Script run() {
    std::size_t count = 0;
    while (count == 0 || !in_.at(Token::Kind::end)) {
      if (in_.accept(";")) continue;
      if (!in_.check_limit(++count, program_queries_max, "statements")) break;
      start_ = in_.peek().at;
      parse_statement();
      if (in_.has_failed()) in_.recover();
    }
    if (open_set_)
      in_.fail(code::syntax, *open_set_, "this statement set has no END", "add `END;` after its last INSERT");
    return std::move(script_);
  }

 private:
  void parse_statement() {
    if (in_.accept("EXECUTE STATEMENT SET BEGIN") || in_.accept("BEGIN STATEMENT SET")) {
      if (open_set_) in_.fail(code::syntax, start_, "statement sets cannot be nested", "add `END;` before this one");
      open_set_ = in_.since(start_);
      return;
    }
    if (open_set_ && in_.accept("END")) open_set_.reset();
    else if (in_.at_any({"INSERT", "EXECUTE INSERT"})) parse_insert();
    else if (in_.at("SET") && in_.at(Token::Kind::string, 1)) parse_setting();
    else if (!skip_ignored()) parse_definition_or_query();
    if (!in_.at(Token::Kind::end) && !in_.at(";")) in_.fail_expected("`;` or the end of the query");
  }

  /// Catalogs, modules and JAR files have no counterpart, and a script starts without tables.
  bool skip_ignored() {
    for (const std::string_view phrase :
         {"USE", "RESET", "DROP", "SHOW", "DESCRIBE", "CREATE CATALOG", "CREATE DATABASE", "CREATE SCHEMA", "ADD JAR",
          "REMOVE JAR", "LOAD MODULE", "UNLOAD MODULE"}) {
      if (!in_.accept(phrase)) continue;
      script_.ignored.push_back({.text = std::string(phrase), .at = in_.since(start_)});
      while (!in_.at(Token::Kind::end) && !in_.at(";")) {
        // Without its semicolon, the next statement would be skipped too.
        if (in_.at_any({"SELECT", "INSERT INTO"}) || (phrase != "SHOW" && in_.at("CREATE"))) break;
        in_.take();
      }
      return true;
    }
    return false;
  }

  void parse_setting() {
    in_.expect("SET");
    const TableOption setting = parse_table_option(in_);
    if (const std::string_view help = setting_alternative(setting); !help.empty()) {
      in_.fail(code::unsupported, setting.at,
               fmt::format("the setting '{}' = '{}' is not supported", setting.key, setting.value), help);
    }
    script_.ignored.push_back({.text = fmt::format("SET '{}'", setting.key), .at = start_});
  }

  void parse_insert() {
    in_.accept("EXECUTE");
    in_.reject_any({"INSERT OVERWRITE"}, "write INSERT INTO; sinks only append");
    in_.expect("INSERT INTO");
    TableAlias target{.name = parse_table_name(in_), .columns = {}};
    in_.reject_any({"PARTITION ("}, "select the values of the partition columns in the query");
    if (!in_.at_any({"( SELECT", "( WITH", "( ("})) target = parse_column_names(in_, target.name);
    add_query(std::move(target), true);
  }

  void parse_definition_or_query() {
    if (!in_.accept("CREATE")) return add_query({}, false);
    for (const std::string_view option : {"OR REPLACE", "TEMPORARY", "TEMP", "SYSTEM"}) in_.accept(option);
    if (in_.accept("TABLE")) return parse_create_table();
    if (in_.at("FUNCTION"))
      in_.reject("CREATE FUNCTION", "use built-in functions, or import a view in VPL and write the function with `fn`");
    if (in_.at("MATERIALIZED TABLE")) in_.reject("CREATE MATERIALIZED TABLE", "write CREATE TABLE name AS SELECT");
    in_.accept("MATERIALIZED");
    if (in_.at_name() && !in_.at("VIEW")) in_.reject("CREATE " + in_.peek().text, statement_alternative("CREATE"));
    in_.expect("VIEW");
    in_.accept("IF NOT EXISTS");
    TableAlias view = parse_column_names(in_, parse_table_name(in_));
    if (in_.at(Token::Kind::string, 1) && in_.accept("COMMENT")) in_.take();
    in_.expect("AS");
    add_query(std::move(view), false);
  }

  void parse_create_table() {
    const bool is_optional = in_.accept("IF NOT EXISTS");
    TableDefinition table = parse_table_definition(in_, parse_table_name(in_), script_.tables);
    const bool is_skipped = is_optional && std::ranges::any_of(script_.tables, [&](const TableDefinition& each) {
                              return is_same_name(each.name, table.name);
                            });
    if (in_.at("AS") && !table.columns.empty())
      in_.reject("CREATE TABLE AS with columns", "define the table first, and then write INSERT INTO");
    if (in_.accept("AS")) {
      add_query({.name = table.name, .columns = {}}, true);
      if (is_skipped && !in_.has_failed()) script_.queries.pop_back();
    } else if (table.columns.empty()) {
      in_.fail(code::invalid, table.name.at, fmt::format("table `{}` has no columns", table.name.text),
               "list them in parentheses after its name, or add LIKE or AS SELECT");
    }
    if (in_.has_failed()) return;
    if (is_skipped) script_.skipped_tables.push_back(table.name);
    else script_.tables.push_back(std::move(table));
  }

  void add_query(TableAlias alias, bool is_insert) {
    if (const std::string_view help = statement_alternative(in_.peek().text); !help.empty())
      in_.reject(in_.at("SET") ? "this form of SET" : in_.peek().text, help);
    NamedQuery named{.alias = std::move(alias), .query = parse_query(in_)};
    named.at = in_.since(start_);
    if (!in_.has_failed()) script_.queries.push_back({.named = std::move(named), .is_insert = is_insert});
  }

  TokenCursor& in_;
  Script script_;
  SourceSpan start_;                    // the first token of the statement
  std::optional<SourceSpan> open_set_;  // the start of a statement set
};

}  // namespace

std::string_view statement_alternative(std::string_view word) {
  if (is_among(word, {"CREATE", "ALTER", "DROP", "USE", "GRANT", "BEGIN", "DECLARE"}))
    return "a script consists of CREATE TABLE, CREATE VIEW, SELECT, INSERT INTO and statement sets";
  if (word == "SET") return "write a setting of Flink in single quotes: SET 'key' = 'value'";
  if (is_among(word, {"INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE", "COPY"}))
    return "to write results, use INSERT INTO table SELECT ...";
  if (is_among(word, {"EXPLAIN", "DESCRIBE", "SHOW"})) return "run `varpulis explain` on a query to see its plan";
  return word == "VALUES" ? "put the rows into a CSV file, and pass it as the input" : "";
}

Script parse_script(TokenCursor& in) { return ScriptParser(in).run(); }

}  // namespace varpulis::sql
