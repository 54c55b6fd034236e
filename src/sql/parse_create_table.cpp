// CREATE TABLE.
#include <set>

#include "sql/codes.h"
#include "sql/flow.h"
#include "sql/parser.h"
#include "sql/script_syntax.h"
#include "sql/signatures.h"

namespace varpulis::sql {
namespace {

std::string parse_string_value(TokenCursor& in, std::string_view what) {
  if (!in.at(Token::Kind::string)) in.fail_expected(fmt::format("{} in single quotes", what));
  return in.take().text;
}

std::vector<Identifier> parse_key_columns(TokenCursor& in) {
  in.expect("(");
  std::vector<Identifier> names = in.list([](TokenCursor& each) { return each.name("a column name"); });
  in.expect(")");
  return names;
}

ColumnType parse_column_type(TokenCursor& in);

ColumnType parse_element_type(TokenCursor& in) { return in.nested(parse_column_type); }

ColumnType parse_row_field(TokenCursor& in) {
  in.name("a field name");
  ColumnType type = parse_element_type(in);
  if (in.accept("COMMENT") || in.at(Token::Kind::string)) parse_string_value(in, "a comment");
  return type;
}

void parse_scalar_type(TokenCursor& in, ColumnType& type) {
  if (in.accept("VARYING")) type.name = "VARCHAR";
  in.accept("PRECISION");
  if (in.accept("(")) {
    type.arguments = in.list(parse_expression);
    in.expect(")");
  }
  if (in.accept("WITH LOCAL TIME ZONE") || in.accept("WITH TIME ZONE")) {
    if (type.name == "TIMESTAMP") type.name = "TIMESTAMP_LTZ";
  }
  in.accept("WITHOUT TIME ZONE");
}

ColumnType parse_column_type(TokenCursor& in) {
  const bool is_known = in.at_any({"ARRAY", "MAP", "MULTISET", "ROW", "INTERVAL", "DEC", "TIME", "BYTES", "BINARY",
                                   "VARBINARY", "RAW", "VARIANT"}) ||
                        (in.at(Token::Kind::word) && find_cast_type(in.peek().text) != nullptr);
  if (!is_known) in.fail_expected("a type", "use STRING, BOOLEAN, BIGINT, DOUBLE, DECIMAL, TIMESTAMP, ARRAY or ROW");
  ColumnType type{.name = in.take().text};
  if (type.name == "DEC") type.name = "DECIMAL";
  if (is_among(type.name, {"ARRAY", "MAP", "MULTISET", "ROW"})) {
    const bool has_parentheses = type.name == "ROW" && in.accept("(");
    if (!has_parentheses) in.expect("<");
    in.list(type.name == "ROW" ? parse_row_field : parse_element_type);
    in.expect(has_parentheses ? ")" : ">");
  } else if (type.name == "INTERVAL") {
    do {
      in.name("a time unit");
      parse_scalar_type(in, type);
    } while (in.accept("TO"));
  } else {
    parse_scalar_type(in, type);
  }
  while (in.at_any({"NOT NULL", "NULL", "ARRAY", "MULTISET"})) {
    if (!in.accept("NOT NULL") && !in.accept("NULL")) type = {.name = in.take().text};
  }
  return type;
}

/// The key of a column constraint is `column`.
void parse_primary_key(TokenCursor& in, TableDefinition& table, const Identifier* column) {
  if (in.accept("CONSTRAINT")) in.name("a constraint name");
  if (!table.primary_key.empty()) {
    in.fail(code::invalid, in.peek().at, fmt::format("table `{}` has two primary keys", table.name.text),
            "list all key columns in one PRIMARY KEY (a, b)");
  }
  in.expect("PRIMARY KEY");
  table.primary_key = column != nullptr ? std::vector{*column} : parse_key_columns(in);
  in.accept("NOT ENFORCED");
}

void parse_watermark(TokenCursor& in, TableDefinition& table) {
  if (table.watermark) {
    in.fail(code::invalid, in.peek().at, fmt::format("table `{}` has two watermarks", table.name.text),
            "remove one of them");
  }
  in.expect("WATERMARK FOR");
  const Identifier column = in.name("a column name");
  if (in.at(".")) in.reject("a watermark on a nested field", "add a computed column, such as `ts AS payload.ts`");
  in.expect("AS");
  const Expression value = parse_expression(in);
  const bool is_delayed = value.kind == Expression::Kind::operation && value.text == "-" &&
                          value.operands.back().kind == Expression::Kind::interval &&
                          value.operands.back().text != "MONTH" && value.operands.back().amount >= 0;
  const Expression& time = is_delayed ? value.operands.front() : value;
  if (time.kind != Expression::Kind::column || time.path.size() != 1 || !is_same_name(time.path.front(), column)) {
    in.fail(code::unsupported, value.at, "this watermark expression is not supported",
            fmt::format("write `{0}` or `{0} - INTERVAL '5' SECOND`", column.text));
  }
  table.watermark = {column, is_delayed ? static_cast<std::uint64_t>(value.operands.back().amount) : 0};
}

void parse_column_definition(TokenCursor& in, TableDefinition& table) {
  ColumnDefinition column{.name = in.name("a column name")};
  if (in.accept("AS")) {
    column.kind = ColumnDefinition::Kind::computed;
    column.value = parse_expression(in);
    column.is_virtual = true;
  } else {
    column.type = parse_column_type(in);
    if (in.accept("METADATA")) {
      column.kind = ColumnDefinition::Kind::metadata;
      column.metadata_key = in.accept("FROM") ? parse_string_value(in, "a metadata key") : column.name.text;
      column.is_virtual = in.accept("VIRTUAL");
    }
  }
  while (in.at_any({"CONSTRAINT", "PRIMARY", "COMMENT", "NOT NULL"})) {
    if (in.accept("COMMENT")) parse_string_value(in, "a comment");
    else if (!in.accept("NOT NULL")) parse_primary_key(in, table, &column.name);
  }
  in.reject_any({"DEFAULT"}, "use COALESCE in the query");
  table.columns.push_back(std::move(column));
}

void parse_table_elements(TokenCursor& in, TableDefinition& table) {
  do {
    if (in.at("WATERMARK FOR")) parse_watermark(in, table);
    else if (in.at_any({"CONSTRAINT", "PRIMARY KEY"})) parse_primary_key(in, table, nullptr);
    else parse_column_definition(in, table);
  } while (in.accept(",") && in.check_limit(table.columns.size(), list_items_max - 1, "columns in a table"));
  if (!in.accept(")")) in.fail_expected("`,` or `)`");
}

/// Buckets only place the rows, so they are not stored.
void parse_distribution(TokenCursor& in) {
  if (in.accept("BY")) {
    if (!in.accept("HASH")) in.accept("RANGE");
    parse_key_columns(in);
  }
  if (!in.accept("INTO")) return;
  in.count("a number of buckets", INT32_MAX);
  in.expect("BUCKETS");
}

/// The parts that LIKE does not copy. A named part overrides ALL.
std::set<std::string_view> parse_excluded_parts(TokenCursor& in) {
  static constexpr std::string_view parts[] = {"CONSTRAINTS", "DISTRIBUTION", "GENERATED", "METADATA",
                                               "OPTIONS",     "PARTITIONS",   "WATERMARKS"};
  std::set<std::string_view> excluded, included;
  if (!in.accept("(")) return excluded;
  do {
    const bool excludes = in.accept("EXCLUDING");
    if (!excludes && !in.accept("OVERWRITING")) in.expect("INCLUDING");
    const auto* const part = std::ranges::find(parts, in.peek().text);
    if (part != std::end(parts)) (excludes ? excluded : included).insert(*part);
    else if (!in.at("ALL")) in.fail_expected(fmt::format("ALL, {}", fmt::join(parts, ", ")));
    else if (excludes) excluded.insert(std::begin(parts), std::end(parts));
    in.take();
    in.accept(",");
  } while (!in.has_failed() && !in.accept(")"));
  for (const std::string_view part : included) excluded.erase(part);
  return excluded;
}

void copy_columns(const TableDefinition& base, const std::set<std::string_view>& excluded, TableDefinition& table) {
  std::vector<ColumnDefinition> columns;
  for (const ColumnDefinition& column : base.columns) {
    if (column.kind == ColumnDefinition::Kind::computed && excluded.contains("GENERATED")) continue;
    if (column.kind == ColumnDefinition::Kind::metadata && excluded.contains("METADATA")) continue;
    const auto own = std::ranges::find_if(table.columns, [&](const ColumnDefinition& each) {
      return column.kind != ColumnDefinition::Kind::physical && each.name.text == column.name.text;
    });
    columns.push_back(own == table.columns.end() ? column : *own);
    if (own != table.columns.end()) table.columns.erase(own);
  }
  std::ranges::move(table.columns, std::back_inserter(columns));
  table.columns = std::move(columns);
}

void parse_like(TokenCursor& in, const std::vector<TableDefinition>& earlier, TableDefinition& table) {
  const Identifier name = parse_table_name(in);
  const std::set<std::string_view> excluded = parse_excluded_parts(in);
  const auto base = std::ranges::find_if(earlier, [&](const auto& each) { return is_same_name(name, each.name); });
  if (base == earlier.end() || base->columns.empty()) {
    in.fail(code::unknown_name, name.at, fmt::format("the columns of table `{}` are unknown", name.text),
            "list them in an earlier CREATE TABLE");
    return;
  }
  // Copies would otherwise multiply the size of the text.
  std::size_t copied_bytes = base->at.size();
  for (const TableDefinition& each : earlier) copied_bytes += each.copied_bytes;
  table.copied_bytes = base->at.size() + base->copied_bytes;
  if (!in.check_limit(copied_bytes + base->copied_bytes, text_bytes_max, "bytes that LIKE copies")) return;
  copy_columns(*base, excluded, table);
  in.check_limit(table.columns.size(), list_items_max, "columns in a table");
  if (!table.watermark && !excluded.contains("WATERMARKS")) table.watermark = base->watermark;
  if (table.primary_key.empty() && !excluded.contains("CONSTRAINTS")) table.primary_key = base->primary_key;
  table.is_partitioned = table.is_partitioned || (base->is_partitioned && !excluded.contains("PARTITIONS"));
  if (!excluded.contains("OPTIONS"))
    table.options.insert(table.options.begin(), base->options.begin(), base->options.end());
}

void check_table_columns(TokenCursor& in, const TableDefinition& table) {
  std::set<std::string> names;
  for (const ColumnDefinition& column : table.columns) {
    if (names.insert(column.name.text).second) continue;
    in.fail(code::invalid, column.name.at, fmt::format("column `{}` is defined twice", column.name.text),
            "rename or remove one of them");
  }
  std::vector<Identifier> used = table.primary_key;
  if (table.watermark) used.push_back(table.watermark->column);
  for (const Identifier& name : used) {
    if (table.columns.empty() || table.find(name) != nullptr) continue;
    in.fail(code::unknown_name, name.at, fmt::format("table `{}` has no column `{}`", table.name.text, name.text),
            "name one of its columns");
  }
}

}  // namespace

const ColumnDefinition* TableDefinition::find(const Identifier& column) const {
  auto found = std::ranges::find_if(columns, [&](const auto& each) { return each.name.text == column.text; });
  if (found == columns.end())
    found = std::ranges::find_if(columns, [&](const auto& each) { return column.refers_to(each.name.text); });
  return found == columns.end() ? nullptr : &*found;
}

TableOption parse_table_option(TokenCursor& in) {
  TableOption option{.key = {}, .value = {}, .at = in.peek().at};
  option.key = parse_string_value(in, "an option name");
  in.expect("=");
  // The message must not show the value, which may be a password.
  if (!in.at(Token::Kind::string)) {
    in.fail(code::syntax, option.at, fmt::format("the value of '{}' is not a string", option.key),
            "put it in single quotes");
  }
  option.value = in.take().text;
  return option;
}

TableDefinition parse_table_definition(TokenCursor& in, Identifier name, const std::vector<TableDefinition>& earlier) {
  TableDefinition table{.name = std::move(name)};
  if (in.accept("(")) parse_table_elements(in, table);
  while (in.at_any({"COMMENT", "DISTRIBUTED", "PARTITIONED BY"})) {
    if (in.accept("COMMENT")) parse_string_value(in, "a comment");
    else if (in.accept("DISTRIBUTED")) parse_distribution(in);
    else if (in.accept("PARTITIONED BY")) table.is_partitioned = !parse_key_columns(in).empty();
  }
  if (in.accept("WITH (")) {
    while (!in.at(")") && in.check_limit(table.options.size() + 1, list_items_max, "options")) {
      table.options.push_back(parse_table_option(in));
      if (!in.accept(",")) break;
    }
    if (!in.accept(")")) in.fail_expected("`,` or `)`");
  }
  if (in.accept("LIKE")) parse_like(in, earlier, table);
  check_table_columns(in, table);
  table.at = in.since(table.name.at);
  return table;
}

}  // namespace varpulis::sql
