#include "sema/bind_file_table.h"

#include "base/hinted_message.h"
#include "catalog/sql_names.h"
#include "catalog/table.h"
#include "data/fingerprint.h"
#include "sema/bind_connector.h"
#include "sema/lower_expression.h"
#include "sema/stream_graph.h"
#include "table/table.h"

namespace varpulis::sema {
namespace {

/// Reports all other operators if `analysis` is given.
std::vector<std::string> key_columns_of(const vpl::StreamDeclaration& table, Analysis* analysis) {
  std::vector<std::string> columns;
  for (const vpl::Link& link : table.links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    const auto is_name = [](const vpl::Argument& each) { return !each.name && each.value && bare_name(*each.value); };
    if (call != nullptr && call->name.text == "key" && columns.empty() && !call->arguments.empty() &&
        std::ranges::all_of(call->arguments, is_name)) {
      for (const vpl::Argument& each : call->arguments) columns.push_back(*bare_name(*each.value));
    } else if (analysis != nullptr) {
      analysis
          ->error(code::table_declaration, std::visit([](const auto& each) { return each.at; }, link),
                  "a table from a file allows only one `.key`, with the names of columns")
          .help =
          fmt::format("apply other operators in a second table: `table T = {} .where(...) .key(...)`", table.name.text);
    }
  }
  return columns;
}

Shape shape_of_rows(const table::Table& rows) {
  Shape shape{.closed = rows.size() > 0, .fields = {}};
  std::set<std::uint32_t> layouts;
  rows.keys().for_each([&](std::uint32_t id) {
    if (!layouts.insert(rows.current(id).layout).second) return;
    for (const std::string& name : rows.layout(rows.current(id)).names) shape.fields.try_emplace(name);
  });
  return shape;
}

void read_file_table(Analysis& analysis, const TableSymbol& symbol, const vpl::FileSource& source) {
  const vpl::StreamDeclaration& node = *symbol.node;
  BoundTable& table = analysis.bound.tables[symbol.index];
  table.file = std::make_shared<const table::Table>();
  const std::size_t errors = analysis.errors;
  const std::vector<std::string> key_columns = key_columns_of(node, &analysis);
  std::optional<catalog::ConnectorSettings> settings = bind_table_file(analysis, source, node.source.at);
  if (!settings || analysis.errors > errors || analysis.options.purpose == Purpose::check) return;
  if (node.is_sql) settings->parameters.emplace_back(catalog::sql_prefix, data::Value::boolean(true));
  Result<catalog::TableFile> file = analysis.catalog.connector("file")->lookups->read_table(
      *settings, analysis.options.outside.permissions, key_columns);
  if (!file) {
    const std::string message =
        with_default_hint(file.error().message(),
                          "use a readable file that has the key column; its path is relative to the working directory. "
                          "On a server, upload it with the program");
    const std::string fault = without_hint(message);
    analysis
        .error("E241", node.source.at,
               fmt::format("cannot read table `{}` from {}: {}", table.name, settings->connector, fault))
        .help = message.substr(fault.size() + hint_marker.size());
    return;
  }
  for (const std::string& warning : file->warnings)
    analysis.warning(code::table_file, node.source.at, fmt::format("{}: {}", settings->connector, warning)).help =
        "check the file; its valid rows are used";
  table.file = std::move(file->rows);
  analysis.bound.files.back().content = std::move(file->content);
  analysis.stream_shapes[table.name] = shape_of_rows(*table.file);
}

}  // namespace

void read_file_tables(Analysis& analysis) {
  for (const vpl::StreamDeclaration* stream : analysis.declarations.streams_in_order) {
    if (const auto* file = std::get_if<vpl::FileSource>(&stream->source.node))
      read_file_table(analysis, analysis.declarations.tables.at(stream->name.text), *file);
  }
}

void bind_file_table(Analysis& analysis, const vpl::StreamDeclaration& table) {
  const std::string& name = table.name.text;
  const auto symbol = analysis.declarations.tables.find(name);
  const auto reads_it = [&](const vpl::StreamDeclaration* each) {
    return std::ranges::count(reads_of(analysis.declarations, *each), name, &Read::type) > 0;
  };
  const catalog::OperatorDescriptor* const descriptor = analysis.catalog.find_operator("key");
  if (symbol == analysis.declarations.tables.end() || symbol->second.node != &table || descriptor == nullptr ||
      std::ranges::none_of(analysis.declarations.streams_in_order, reads_it))
    return;
  std::vector<catalog::ExpressionPtr> parts;
  for (std::string& column : key_columns_of(table, nullptr)) parts.push_back(expr::field(std::move(column)));
  if (parts.empty()) parts.push_back(expr::field(std::string(catalog::list_field)));
  const catalog::ExpressionPtr key = parts.size() == 1 ? parts.front() : expr::array(parts);
  catalog::BoundCall call{.name = "key", .at = table.source.at, .stream = name};
  call.arguments.push_back({.name = "key", .at = call.at, .expression = key});
  const auto spec = std::static_pointer_cast<const catalog::TableSpec>(descriptor->bind(call, analysis.diagnostics));

  // The timer ticks once for each version of the file, before the next event.
  const auto file = std::ranges::find(analysis.bound.files, table.source.at, &NamedFile::at);
  const bool is_read = file != analysis.bound.files.end() && file->content;
  BoundStream& stream = analysis.bound.streams.emplace_back();
  stream.name = name;
  stream.at = table.name.at;
  stream.version = analysis.rule_hashes.version_of(name);
  stream.inputs.push_back({.type = "Timer_" + name, .at = table.source.at, .filter = nullptr});
  stream.timer = {.period = INT64_MAX,
                  .delay = 0,
                  .version = stream.version + (is_read ? data::fingerprint(*file->content) : std::string())};
  stream.table = symbol->second.index;
  stream.operators.push_back(
      {.name = call.name, .spec = spec->with_use({.file = analysis.bound.tables[*stream.table].file}), .at = call.at});
}

}  // namespace varpulis::sema
