#include "input/table_probes.h"

#include <algorithm>

#include "codec/byte_block.h"
#include "data/any_case.h"
#include "formats/shared/table/table_file.h"
#include "input/partitions.h"
#include "input/record_source.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t probed_rows = 1000;
constexpr std::string_view unnamed_type = "\x01";  // of the rows that name none

ReaderOptions probing_options(const ReaderOptions& file) {
  ReaderOptions probe = file;
  probe.bad_records = nullptr;
  probe.strict = false;
  probe.idle_wait_ms = -1;
  probe.table.filters = nullptr;
  probe.decode.finds_time = probe.decode.is_multiline;
  std::erase_if(probe.times, [](const TimeWords& words) { return words.is_sql_column; });
  return probe;
}

/// Whether the name of a type member may end at the start of `rest`: `type"`, `EventID"`, or an escaped ASCII letter.
bool may_end_type_member(std::string_view before, std::string_view rest) {
  if (rest.starts_with('u'))
    return before.ends_with('\\') && rest.size() > 3 && rest.starts_with("u00") && rest[3] >= '4' && rest[3] <= '7';
  return rest.starts_with('"') &&
         (before.ends_with("\"type") || before.ends_with("event_type") || before.ends_with("\"EventID"));
}

/// The padding of an Input follows the text.
bool may_have_type_member(std::string_view json) {
  const auto is_at = [json](std::size_t at) {
    return at < json.size() && may_end_type_member(json.substr(0, at), json.substr(at));
  };
#if VARPULIS_HAS_BLOCKS
  using block::Bytes, block::is;
  for (std::size_t at = 2; at < json.size(); at += block::size) {
    const Bytes bytes = block::load(&json[at]), last = block::load(&json[at - 1]), first = block::load(&json[at - 2]);
    const Bytes ends_name = (is(first, 'p') & is(last, 'e')) | (is(first, 'I') & is(last, 'D'));
    block::Places found = block::places((is(bytes, '"') & ends_name) | (is(last, '\\') & is(bytes, 'u')));
    for (; found != 0; found = block::but_first(found)) {
      if (is_at(at + block::first(found))) return true;
    }
  }
#else
  for (std::size_t at = 2; at < json.size(); ++at) {
    if (is_at(at)) return true;
  }
#endif
  return false;
}

/// Calls `visit` with the rows of each type and epoch until it returns true. False: the input failed before that.
template <typename Visit>
bool visit_rows(std::unique_ptr<RecordSource> source, const data::Projection& projection, Visit visit) {
  const std::unique_ptr<EventReader> reader = make_arrival_reader(std::move(source));
  data::EpochBuilder builder(projection);
  for (data::Epoch epoch;;) {
    const Result<bool> has_more = reader->read(builder, probed_rows);
    builder.finish(epoch);
    if (std::ranges::any_of(epoch.types, std::ref(visit))) return true;
    if (!has_more.ok() || !*has_more) return has_more.ok();
  }
}

}  // namespace

Result<bool> RecordSource::may_name_types() {
  static constexpr std::string_view column = "event_type";
  if (options_.decode.ignores_type_members) return false;
  if (options_.table.file)
    return std::ranges::count(options_.table.file->columns(), column, &ArrowField::name) > 0 ||
           constant_fields(options_).find(column) != nullptr;
  if (options_.format == &csv_format()) {
    VARPULIS_CHECK(read_front(probed_rows + options_.csv.header_line, -1));
    return input_.bytes().find(column) != std::string_view::npos ||
           std::ranges::count(options_.csv.column_names, column) > 0;
  }
  if (options_.format != &json_lines_format() || rows_ != nullptr) return true;
  static constexpr std::size_t overlap = 16;  // longer than any name that a chunk may cut
  while (!may_have_type_member(input_.bytes())) {
    if (input_.at_end()) return false;
    input_.consume(input_.bytes().size() - std::min(input_.bytes().size(), overlap));
    VARPULIS_CHECK(input_.fill());
  }
  return true;
}

TypeSearch search_type(const ReaderOptions& file, const QueriedTable& table) {
  if (file.decode.ignores_type_members) return {.may_have_type = false};
  if (!can_be_read_twice(file)) return {};
  ReaderOptions probe = probing_options(file);
  probe.decode.event_type = unnamed_type;
  auto source = RecordSource::open(probe);
  // The lines of an `.evt` file always keep their type.
  if (!source || &(*source)->format() == &evt_format()) return {};
  const Result<bool> may_name_types = (*source)->may_name_types();
  if (may_name_types && !*may_name_types) return {.may_have_type = false};
  if (!may_name_types || file.sql.is_partial) return {};

  source = RecordSource::open(probe);
  if (!source) return {};
  TypeSearch found{.may_have_type = false};
  const std::string wanted = table.any_case ? data::any_case_name(table.type) : table.type;
  const bool is_read = visit_rows(std::move(*source), data::Projection(), [&](const data::Rows& rows) {
    if (found.other_type.empty() && *rows.type != unnamed_type) found.other_type = *rows.type;
    return found.may_have_type = data::name_matches(wanted, *rows.type);
  });
  return is_read ? found : TypeSearch();
}

bool lacks_time_column(const ReaderOptions& file, const TimeWords& column, std::unique_ptr<ByteSource> source) {
  ReaderOptions probe = probing_options(file);
  probe.parallel = nullptr;  // which would read far ahead
  auto opened = RecordSource::open(probe, std::move(source));
  if (!opened) return false;
  data::Projection projection;
  projection.add_field(column.event, column.field);
  if (column.any_case_event) projection.add_any_case_type(column.event);
  bool lacks_column = false;
  visit_rows(std::move(*opened), projection, [&](const data::Rows& rows) {
    if (rows.empty()) return false;
    const data::ColumnPtr values = data::resolve_column(*rows.batch, column.field);
    lacks_column = true;
    for (std::size_t i = 0; values && lacks_column && i < rows.size(); ++i)
      lacks_column = values->is_missing(rows.row(i));
    return true;
  });
  return lacks_column;
}

}  // namespace varpulis::codec
