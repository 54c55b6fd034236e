#include "sema/bind_table.h"

#include "catalog/table.h"
#include "sema/check_pattern.h"

namespace varpulis::sema {
namespace {

using catalog::BoundOperator;

bool is_row_wise(const BoundOperator& op) {
  return (op.name == "where" || op.name == "filter" || op.name == "select") &&
         op.spec->state_scope().rows == catalog::StateScope::Rows::none;
}

bool is_stream_setting(const BoundOperator& op) {
  catalog::StreamSettings settings;
  return op.spec->configure(settings);
}

/// `T where c` as `T .where(c)`, because an input filter would also drop deletes.
void move_filter_to_operators(Analysis& analysis, BoundStream& stream) {
  const catalog::OperatorDescriptor* const where = analysis.catalog.find_operator("where");
  if (stream.inputs.size() != 1 || !stream.inputs.front().filter || where == nullptr) return;
  BoundInput& input = stream.inputs.front();
  catalog::BoundCall call{.name = "where", .at = input.at, .stream = stream.name};
  call.arguments.push_back({.name = "condition", .at = input.at, .expression = std::exchange(input.filter, nullptr)});
  stream.operators.insert(stream.operators.begin(),
                          {.name = call.name,
                           .spec = where->bind(call, analysis.diagnostics),
                           .at = call.at,
                           .conjuncts = std::exchange(input.conjuncts, {}),
                           .table_reads = call.arguments.front().expression->dependence().tables});
}

/// Removes the row-wise operators at the end, which may have settings among them.
std::vector<BoundOperator> take_last_row_wise(std::vector<BoundOperator>& operators) {
  std::vector<BoundOperator> taken;
  for (std::size_t op = operators.size(); op-- > 0;) {
    if (is_stream_setting(operators[op])) continue;
    if (!is_row_wise(operators[op])) break;
    taken.insert(taken.begin(), std::move(operators[op]));
    operators.erase(operators.begin() + static_cast<std::ptrdiff_t>(op));
  }
  return taken;
}

/// Empty after an error.
std::vector<catalog::BoundArgument> clause_arguments(Analysis& analysis, Pipeline& pipeline, const vpl::Call* call) {
  const catalog::OperatorDescriptor* const descriptor =
      call == nullptr ? nullptr : analysis.catalog.find_operator(call->name.text);
  if (descriptor == nullptr) return {};
  catalog::BoundCall bound{.name = call->name.text, .at = call->at, .stream = pipeline.stream};
  if (!bind_arguments(analysis, pipeline, *descriptor, *call, bound)) return {};
  return std::move(bound.arguments);
}

/// The event type behind streams that only pass their input on.
std::string original_type(const BoundProgram& program, std::string type) {
  for (std::size_t steps = 0; steps < program.streams.size(); ++steps) {
    const auto producer = std::ranges::find(program.streams, type, &BoundStream::name);
    if (producer == program.streams.end() || producer->table || !producer->operators.empty() ||
        producer->inputs.size() != 1 || producer->inputs.front().filter)
      break;
    type = producer->inputs.front().type;
  }
  return type;
}

bool stores_changes_directly(const BoundStream& stream) {
  return stream.table && !stream.timer && stream.inputs.size() == 1 &&
         std::all_of(stream.operators.begin(), stream.operators.end() - 1, is_stream_setting);
}

/// Whether reading the topic from its beginning is what the program means: a table names it, or only tables use it.
bool is_changelog(const Analysis& analysis, const BoundSource& source) {
  if (source.type != "kafka") return false;
  bool has_table = false, has_others = false;
  for (const BoundStream& stream : analysis.bound.streams) {
    const auto is_of_source = [&](const BoundInput& input) {
      return original_type(analysis.bound, input.type) == source.event;
    };
    if (std::ranges::none_of(stream.inputs, is_of_source) || original_type(analysis.bound, stream.name) == source.event)
      continue;
    if (!stream.table) {
      has_others = true;
      continue;
    }
    const auto* const event =
        std::get_if<vpl::EventSource>(&analysis.declarations.streams.at(stream.name)->source.node);
    if (event != nullptr && event->from && event->from->at == source.at) return true;
    has_table = true;
  }
  return has_table && !has_others;
}

void connect_tombstones(Analysis& analysis, BoundStream& table) {
  const std::string type = original_type(analysis.bound, table.inputs.front().type);
  const auto fills_it = [&](const BoundSource& source) { return source.is_changelog && source.event == type; };
  if (std::ranges::none_of(analysis.bound.sources, fills_it)) return;
  if (!stores_changes_directly(table)) {
    analysis
        .warning(code::table_file, table.at,
                 fmt::format("Kafka tombstones do not remove rows of table `{}`, because other operators than `.where` "
                             "and `.select` precede `.key`",
                             table.name))
        .help = "store the topic in a table as it is, and apply those operators in the streams that read it";
    return;
  }
  table.inputs.push_back({.type = catalog::tombstone_type(type), .at = table.at, .filter = nullptr});
  const auto& spec = static_cast<const catalog::TableSpec&>(*table.operators.back().spec);
  table.operators.back().spec = spec.with_use({.has_tombstones = true});
}

}  // namespace

bool is_table_clause(const vpl::Call& call) {
  return call.name.text == "key" || call.name.text == "delete_when" || call.name.text == "expire";
}

void reject_table_clause(Analysis& analysis, const vpl::Call& call) {
  analysis
      .error(code::table_declaration, call.name.at,
             fmt::format("`.{}` is only allowed at the end of a `table` declaration", call.name.text))
      .help = call.name.text == "key"
                  ? "write `table` instead of `stream` to store the latest row of each key, or use `.partition_by`"
                  : fmt::format("write `table T = Event .key(id) .{}(...)`", call.name.text);
}

TableClauses take_table_clauses(Analysis& analysis, std::vector<const vpl::Call*>& calls) {
  TableClauses clauses;
  const vpl::Call* first = nullptr;
  std::erase_if(calls, [&](const vpl::Call* call) {
    const std::string& name = call->name.text;
    if (is_table_clause(*call)) {
      const vpl::Call*& own = name == "key" ? clauses.key : name == "expire" ? clauses.expire : clauses.delete_when;
      if (std::exchange(own, call) != nullptr) {
        analysis.error(code::given_twice, call->name.at, fmt::format("`.{}` is specified twice", name)).help =
            name == "key" ? "list all parts of the key in one call: `.key(a, b)`" : "combine them, or remove one";
      }
      if (first == nullptr) first = call;
      return true;
    }
    const catalog::OperatorDescriptor* const descriptor = analysis.catalog.find_operator(name);
    if (first == nullptr || descriptor == nullptr || descriptor->traits.setting) return false;
    analysis
        .error(code::table_declaration, call->name.at,
               fmt::format("`.{}` cannot follow `.{}` in a table", name, first->name.text))
        .help = fmt::format("move it before `.{}` to apply it to the changes, or to a stream that reads the table",
                            first->name.text);
    return true;
  });
  return clauses;
}

void bind_table(Analysis& analysis, Pipeline& pipeline, const TableClauses& clauses, BoundStream& table) {
  if (clauses.key == nullptr) {
    analysis.error(code::table_declaration, table.at, fmt::format("table `{}` has no `.key`", table.name)).help =
        "name the field that identifies a row, as in `.key(customer)`";
    return;
  }
  move_filter_to_operators(analysis, table);
  analysis.table_reads.clear();
  catalog::BoundCall call{.name = "key", .at = clauses.key->at, .stream = table.name};
  call.arguments = clause_arguments(analysis, pipeline, clauses.key);
  if (call.arguments.empty()) return;
  std::vector<catalog::ExpressionPtr> parts;
  parts.reserve(call.arguments.size());
  for (const catalog::BoundArgument& part : call.arguments) parts.push_back(part.expression);
  call.arguments.resize(1);
  if (parts.size() > 1) call.arguments.front().expression = expr::array(std::move(parts));
  for (const auto& [name, clause] : {std::pair{catalog::delete_argument, clauses.delete_when},
                                     std::pair{catalog::expiry_argument, clauses.expire}}) {
    for (catalog::BoundArgument& argument : clause_arguments(analysis, pipeline, clause)) {
      if (clause == clauses.expire && argument.constant.as_duration() == 0) {
        analysis.error(code::operator_argument, argument.at, "the period of `.expire` must be greater than 0").help =
            "specify how long a row remains after its last change, as in `.expire(30d)`";
      }
      argument.name = name;
      call.arguments.push_back(std::move(argument));
    }
  }
  call.arguments.push_back({.name = std::string(catalog::row_wise_argument), .at = call.at});
  call.arguments.back().branch = take_last_row_wise(table.operators);
  std::vector<catalog::TableRead> reads = std::exchange(analysis.table_reads, {});
  for (const BoundOperator& each : call.arguments.back().branch)
    std::ranges::copy(each.table_reads, std::back_inserter(reads));
  for (catalog::TableRead& read : reads) read.key = nullptr;  // a `.select` may have renamed its field
  table.operators.push_back({.name = call.name,
                             .spec = analysis.catalog.find_operator("key")->bind(call, analysis.diagnostics),
                             .at = call.at,
                             .table_reads = std::move(reads)});
  if (const auto symbol = analysis.declarations.tables.find(table.name); symbol != analysis.declarations.tables.end())
    table.table = symbol->second.index;
}

bool aggregates_table(const Declarations& declarations, const vpl::StreamDeclaration& stream) {
  const auto* const source = std::get_if<vpl::EventSource>(&stream.source.node);
  if (source == nullptr || source->from || is_pattern_stream(declarations, stream)) return false;
  // To SQL, a table of VPL is the stream of its changes.
  const auto table = declarations.tables.find(source->step.type.text);
  if (table == declarations.tables.end() || (stream.is_sql && !table->second.node->is_sql)) return false;
  for (const vpl::Link& link : stream.links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    if (call == nullptr || call->name.text == "window" || call->name.text == "process") break;
    if (call->name.text == "aggregate") return true;
  }
  return false;
}

void bind_table_aggregate(Analysis& analysis, BoundStream& stream) {
  move_filter_to_operators(analysis, stream);
  std::vector<BoundOperator>& operators = stream.operators;
  const auto aggregate = std::ranges::find(operators, "aggregate", &BoundOperator::name);
  if (aggregate == operators.end()) return;
  const auto reject = [&](const BoundOperator& op, std::string_view help) {
    analysis
        .error(code::table_aggregate, op.at,
               fmt::format("`.{}` cannot be used {} an aggregate over a table", op.name,
                           op.name == "watermark" ? "with" : "here, before"))
        .help = help;
  };
  if (const auto watermark = std::ranges::find(operators, "watermark", &BoundOperator::name);
      watermark != operators.end())
    return reject(*watermark, "put `.watermark` in the table's declaration, where it orders the changes");
  std::vector<BoundOperator> before;
  bool is_partitioned = false;
  for (const BoundOperator& each : std::span(operators.begin(), aggregate)) {
    if (is_stream_setting(each)) continue;
    if (is_partitioned && each.name == "select") return reject(each, "put `.select` before `.partition_by`");
    is_partitioned = is_partitioned || each.name == "partition_by";
    if (each.name != "partition_by" && !is_row_wise(each))
      return reject(each,
                    "use only `.where`, `.select` and `.partition_by` here; move others to the table's declaration");
    before.push_back(each);
  }
  catalog::OperatorSpecPtr spec = dynamic_cast<const catalog::AggregatesWithTables&>(*aggregate->spec)
                                      .over_table(before, analysis.bound.globals, aggregate->at, analysis.diagnostics);
  if (!spec) return;
  aggregate->spec = std::move(spec);
  operators.erase(std::remove_if(operators.begin(), aggregate, is_row_wise), aggregate);
  stream.inputs.front().type = catalog::changes_type(stream.inputs.front().type);
}

void connect_tables(Analysis& analysis) {
  if (analysis.bound.tables.empty() || analysis.diagnostics.has_errors()) return;
  for (BoundSource& source : analysis.bound.sources) source.is_changelog = is_changelog(analysis, source);
  for (BoundStream& table : analysis.bound.streams) {
    if (!table.table) continue;
    connect_tombstones(analysis, table);
    const std::string changes = catalog::changes_type(table.name);
    const auto aggregates = [&](const BoundStream& each) {
      return !each.inputs.empty() && each.inputs.front().type == changes;
    };
    if (std::ranges::any_of(analysis.bound.streams, aggregates)) table.routes.insert(changes);
  }
}

}  // namespace varpulis::sema
