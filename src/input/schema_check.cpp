#include "input/schema_check.h"

#include "formats/shared/schema/row_source.h"
#include "formats/shared/table/table_decoder.h"

namespace varpulis::codec {
namespace {

/// Missing: it depends on the value.
data::Kind kind_of_table_column(const ArrowField& field, bool wants_durations) {
  if (!field.dictionary.empty()) return kind_of_table_column(field.dictionary[0], wants_durations);
  if (wants_durations && (!field.as_duration.empty() || field.type == ArrowType::interval)) return data::Kind::duration;
  switch (field.type) {
    case ArrowType::boolean: return data::Kind::boolean;
    case ArrowType::signed_integer:
    case ArrowType::unsigned_integer: return data::Kind::integer;
    case ArrowType::decimal: return field.scale == 0 ? data::Kind::integer : data::Kind::real;
    case ArrowType::real: return data::Kind::real;
    case ArrowType::timestamp: return data::Kind::timestamp;
    case ArrowType::duration: return data::Kind::duration;
    case ArrowType::date:
    case ArrowType::time:
    case ArrowType::fixed_bytes:
    case ArrowType::bytes:
    case ArrowType::bytes_view: return data::Kind::text;
    case ArrowType::list:
    case ArrowType::list_view:
    case ArrowType::fixed_list: return data::Kind::array;
    case ArrowType::interval:
    case ArrowType::map:
    case ArrowType::structure: return data::Kind::map;
    default: return data::Kind::missing;
  }
}

}  // namespace

void SchemaCheck::Column::add_kind(const std::string& name, data::Kind other, Faults& faults) {
  if (other == data::Kind::missing || has_conflict) return;
  if (kind == data::Kind::missing) {
    kind = other;
    typed_in = faults.source();
  }
  const auto is_number = [](data::Kind each) { return each == data::Kind::integer || each == data::Kind::real; };
  if (kind == other || (is_number(kind) && is_number(other))) return;
  has_conflict = true;
  faults.tell(fmt::format("column-type {} {}", name, typed_in),
              fmt::format("column `{}` has type {} in {} but {} in {}, and values of these types are never equal. "
                          "Hint: write the files with one schema, or convert the field in the program",
                          name, data::name(kind), typed_in, data::name(other), faults.source()));
}

void SchemaCheck::Column::add_presence(const std::string& name, bool is_present, Faults& faults) {
  std::string& first = is_present ? present_in : absent_from;
  if (!first.empty()) return;
  first = faults.source();
  if (present_in.empty() || absent_from.empty()) return;
  faults.tell(fmt::format("column-absent {} {}", name, absent_from),
              fmt::format("column `{}` is in {} but not in {}, whose events lack the field. Hint: write the files with "
                          "one schema, or test the field with `is null`",
                          name, present_in, absent_from),
              Severity::note);
}

void SchemaCheck::add_rows(RecordSource& source, const data::Projection& projection) {
  const data::Projection::Type* const read = projection.find(source.event_type());
  const std::vector<std::pair<std::string, data::Kind>> fields = source.uniform_rows()->columns();
  if (read == nullptr || fields.empty()) return;
  std::map<std::string, Column>& columns = by_type_[source.event_type()];
  for (const auto& [name, kind] : fields) {
    if (read->wants(name)) columns[name].add_kind(name, kind, source.faults());
  }
  for (const std::string& name : read->fields) {
    const bool is_field = std::ranges::any_of(fields, [&name](const auto& field) { return field.first == name; });
    columns[name].add_presence(name, is_field || source.row_partitions().find(name) != nullptr, source.faults());
  }
}

Result<void> SchemaCheck::add(RecordSource& source, const data::Projection& projection) {
  if (source.uniform_rows() != nullptr) add_rows(source, projection);
  VARPULIS_TRY(const TableDecoder* const table, source.table_decoder());
  if (table == nullptr || table->event_type().empty()) return {};
  const TableInput& input = table->input();
  const data::Projection::Type* const read = projection.find(table->event_type());
  if (read == nullptr || input.file->group_count() == 0) return {};
  std::map<std::string, Column>& columns = by_type_[std::string(table->event_type())];
  for (const ArrowField& field : input.file->columns()) {
    if (!read->wants(field.name)) continue;
    columns[field.name].add_kind(field.name, kind_of_table_column(field, read->extras_of(field.name).durations),
                                 source.faults());
  }
  for (const std::string& name : read->fields)
    columns[name].add_presence(name, input.schema.find(name) != data::Schema::npos, source.faults());
  return {};
}

}  // namespace varpulis::codec
