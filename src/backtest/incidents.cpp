#include "backtest/incidents.h"

#include <algorithm>
#include <cctype>

#include "data/text.h"

namespace varpulis::backtest {
namespace {

Error bad_table(std::string_view path, std::string_view what) {
  return {ErrorCode::invalid_data, fmt::format("{}: {}", path, what)};
}

Result<std::vector<data::Map>> records_of(const codec::ReaderOptions& options) {
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(options));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  std::vector<data::Map> records;
  for (;;) {
    VARPULIS_TRY(const bool more, reader->read(builder, 4096));
    if (!more) return records;
    const data::Epoch epoch = builder.finish();
    const std::size_t before = records.size();
    records.resize(before + epoch.positions);
    for (const data::Rows& rows : epoch.types) {
      for (std::size_t i = 0; i < rows.size(); ++i)
        records[before + rows.position(i)] = data::row_as_map(*rows.batch, rows.row(i));
    }
  }
}

/// Takes the column of this name, in whatever case of letters, out of the list.
Result<std::string> take_column(const codec::ReaderOptions& options, std::vector<std::string>& columns,
                                std::string_view name) {
  const auto found = std::ranges::find_if(columns, [&](const std::string& column) {
    return std::ranges::equal(column, name, {}, [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  });
  if (found == columns.end()) {
    return bad_table(
        options.path,
        fmt::format(
            "missing column `{}`. Hint: start the file with a header such as `start,end` or `start,end,machine`",
            name));
  }
  std::string taken = std::move(*found);
  columns.erase(found);
  return taken;
}

std::optional<std::string> cell(const data::Map& fields, const std::string& column) {
  const data::Value* const value = fields.find(column);
  if (value == nullptr || value->is_absent()) return std::nullopt;
  std::string text = data::display(*value);
  return text.empty() ? std::nullopt : std::optional(std::move(text));
}

std::vector<std::string> columns_of(const std::vector<data::Map>& records) {
  std::vector<std::string> columns;
  for (const data::Map& record : records) {
    for (const auto& [name, value] : record.entries()) {
      if (std::ranges::find(columns, name) == columns.end()) columns.push_back(name);
    }
  }
  return columns;
}

}  // namespace

void Incidents::remove_column(std::size_t column) {
  const auto offset = static_cast<std::ptrdiff_t>(column);
  columns.erase(columns.begin() + offset);
  for (Incident& incident : all) incident.key.erase(incident.key.begin() + offset);
}

Result<Incidents> read_incidents(codec::ReaderOptions options) {
  options.decode.event_type = "Incident";
  options.times = {{.event = {}, .field = "none", .format = {}, .zone = {}}};
  // The first pass only finds the columns: a strict one would reject a column of times that mixes numbers and texts.
  VARPULIS_TRY(std::vector<data::Map> records, records_of(options));
  options.strict = true;
  if (records.empty()) {
    VARPULIS_CHECK(records_of(options));
    return bad_table(options.path,
                     "no incidents found. Hint: after the header `start,end`, add one line per incident with its start "
                     "and end times");
  }
  Incidents incidents{.columns = columns_of(records), .all = {}, .path = options.path, .times = {}};
  VARPULIS_TRY(const std::string start, take_column(options, incidents.columns, "start"));
  VARPULIS_TRY(const std::string end, take_column(options, incidents.columns, "end"));
  // Type inference would change the times: 030426 would lose its zero, and a date would become a midnight.
  options.csv.column_types = {{start, "str"}, {end, "str"}};
  VARPULIS_TRY(records, records_of(options));
  for (const data::Map& record : records) {
    Incident& incident = incidents.all.emplace_back();
    for (const std::string& column : incidents.columns) incident.key.push_back(cell(record, column));
    for (const std::string& column : {start, end}) {
      std::optional<std::string> time = cell(record, column);
      if (!time) {
        return bad_table(options.path,
                         fmt::format("incident {} is missing its start or end time. Hint: fill in both columns",
                                     incidents.all.size()));
      }
      incidents.times.push_back(std::move(*time));
    }
  }
  return incidents;
}

Result<DateOrder> parse_incident_times(Incidents& incidents, const TimeNotation& notation,
                                       std::vector<std::string>& warnings) {
  VARPULIS_TRY(const ParsedTimes parsed, parse_times(incidents.times, notation));
  if (const std::optional<std::size_t> bad = parsed.unreadable) {
    return bad_table(incidents.path,
                     fmt::format("cannot read the {} `{}` of incident {}. Hint: write all times in the format of the "
                                 "event timestamps, or as in "
                                 "2026-03-02T10:00:00Z",
                                 *bad % 2 == 0 ? "start" : "end", codec::excerpt(incidents.times[*bad]), *bad / 2 + 1));
  }
  for (std::size_t i = 0; i < incidents.all.size(); ++i) {
    Incident& incident = incidents.all[i];
    incident.start = parsed.periods[2 * i].first;
    incident.end = parsed.periods[2 * i + 1].last;
    if (incident.end >= incident.start) continue;
    return bad_table(incidents.path,
                     fmt::format("incident {} ends at {}, before its start at {}. Hint: correct one of the two times",
                                 i + 1, format_time(incident.end), format_time(incident.start)));
  }
  for (const std::string& text : parsed.warnings)
    warnings.push_back(fmt::format("incidents in {}: {}", incidents.path, text));
  return parsed.order;
}

}  // namespace varpulis::backtest
