#pragma once
// Compares late conversion of CSV with full conversion, for tests and fuzzing.
#include "formats/shared/table/row_filters.h"
#include "formats/testing/read_all.h"
#include "input/record_source.h"

namespace varpulis::codec::testing {

/// CSV as a program sees it whose first filter is `key == "hit" and level >= 5`.
struct FilteredCsv {
  std::vector<std::string> visible;  // all that late conversion must preserve, including counters and messages
  std::vector<std::string> hidden;   // the other fields of rejected rows
};

inline void add_filtered_row(const data::Map& fields, FilteredCsv& out) {
  const data::Value* const key = fields.find("key");
  const data::Value* const level = fields.find("level");
  const bool is_rejected = (key != nullptr && key->kind() == data::Kind::text && key->as_text() != "hit") ||
                           (level != nullptr && level->is_number() && level->as_double() < 5);
  for (const auto& [name, value] : fields.entries()) {
    const bool is_hidden = is_rejected && name != "key" && name != "level";
    data::append_debug((is_hidden ? out.hidden : out.visible).emplace_back(name), value);
  }
}

inline ReaderOptions filtered_csv_options(const std::string& records, bool has_given_types) {
  std::string text = "key,level,a,b,c,d\n";
  for (int i = 0; i < 10; ++i) text += "miss,7,3,1.5,t,u\n";  // the first epoch is always converted in full
  ReaderOptions options = text_options(text + records);
  options.path = "input.csv";
  options.format = &csv_format();
  options.decode.event_type = "T";
  if (has_given_types) options.csv.column_types = {{"level", "float"}, {"a", "int"}, {"b", "float"}};
  return options;
}

/// `records` follow a header of six columns and a few regular rows.
inline FilteredCsv read_filtered_csv(const std::string& records, bool has_given_types, bool converts_late) {
  RowFilters filters;
  filters.first_filters["T"].alternatives.push_back({{.bound = {"key", data::Value::text("hit"), false, true, false}},
                                                     {.bound = {"level", data::Value::integer(5), false, true, true}}});
  BadRecordLog log;
  ReaderOptions options = filtered_csv_options(records, has_given_types);
  options.bad_records = &log;
  if (converts_late) options.table.filters = std::make_shared<RowFilters>(std::move(filters));
  const Result<std::unique_ptr<RecordSource>> source = RecordSource::open(options);
  if (!source) return {.visible = {source.error().message()}, .hidden = {}};
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  FilteredCsv out;
  for (bool more = true; more;) {
    const Result<bool> result = (*source)->decode(builder, 7);
    const data::Epoch epoch = builder.finish();
    for (const data::Rows& rows : epoch.types) {
      for (std::size_t i = 0; i < rows.size(); ++i) {
        out.visible.push_back(fmt::format("@{} #{}", rows.time(i).ns, rows.position(i)));
        add_filtered_row(data::row_as_map(*rows.batch, rows.row(i)), out);
      }
    }
    if (!result.ok()) out.visible.push_back(result.error().message());
    more = result.ok() && *result;
  }
  const ReadCounts& counts = (*source)->faults().counts;
  out.visible.push_back(fmt::format("{} events, {} bad, {} unfit, {} cut", counts.events, counts.bad_records,
                                    counts.cells_unfit, counts.texts_cut));
  for (const Finding& finding : (*source)->faults().findings()) out.visible.push_back(finding.text);
  out.visible.insert(out.visible.end(), log.lines.begin(), log.lines.end());
  return out;
}

}  // namespace varpulis::codec::testing
