#include "backtest/incidents.h"

#include <algorithm>
#include <cctype>

#include "data/text.h"

namespace varpulis::backtest {
namespace {

struct TimedRecord {
  EventTime time;
  data::Map fields;
};

Error bad_table(const codec::ReaderOptions& options, std::string_view what) {
  return {ErrorCode::invalid_data, fmt::format("{}: {}", options.path, what)};
}

/// All records, with the times that one of their columns says.
Result<std::vector<TimedRecord>> records_by(codec::ReaderOptions options, const std::string& column) {
  options.times.resize(1);
  if (column == "none") options.times.front() = {};
  options.times.front().field = column;
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(options));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  std::vector<TimedRecord> records;
  for (;;) {
    VARPULIS_TRY(const bool more, reader->read(builder, 4096));
    if (!more) return records;
    const data::Epoch epoch = builder.finish();
    const std::size_t before = records.size();
    records.resize(before + epoch.positions);
    for (const data::Rows& rows : epoch.types) {
      for (std::size_t i = 0; i < rows.size(); ++i) {
        records[before + rows.position(i)] = {.time = rows.time(i),
                                              .fields = data::row_as_map(*rows.batch, rows.row(i))};
      }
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
    return bad_table(options, fmt::format("there is no column `{}`; the first line names the columns, as in "
                                          "`start,end` or `start,end,machine`",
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

std::vector<std::string> columns_of(const std::vector<TimedRecord>& records) {
  std::vector<std::string> columns;
  for (const TimedRecord& record : records) {
    for (const auto& [name, value] : record.fields.entries()) {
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
  options.strict = true;
  VARPULIS_TRY(const std::vector<TimedRecord> records, records_by(options, "none"));
  if (records.empty()) {
    return bad_table(options, "there are no incidents; below the line `start,end` each has a line with its two times");
  }
  Incidents incidents{.columns = columns_of(records), .all = {}};
  VARPULIS_TRY(const std::string start, take_column(options, incidents.columns, "start"));
  VARPULIS_TRY(const std::string end, take_column(options, incidents.columns, "end"));
  for (std::size_t i = 0; i < records.size(); ++i) {
    if (cell(records[i].fields, start) && cell(records[i].fields, end)) continue;
    return bad_table(options, fmt::format("incident {} lacks its start or its end; write both times", i + 1));
  }
  VARPULIS_TRY(const std::vector<TimedRecord> starts, records_by(options, start));
  VARPULIS_TRY(const std::vector<TimedRecord> ends, records_by(options, end));
  if (starts.size() != records.size() || ends.size() != records.size()) {
    return bad_table(options, "some incidents have no times that can be read; write them as in 2026-03-02T10:00:00Z");
  }
  for (std::size_t i = 0; i < records.size(); ++i) {
    Incident incident{.start = starts[i].time, .end = ends[i].time, .key = {}};
    if (incident.end < incident.start) {
      return bad_table(options, fmt::format("incident {} ends at {}, before its start at {}; correct one of the two",
                                            i + 1, format_time(incident.end), format_time(incident.start)));
    }
    for (const std::string& column : incidents.columns) incident.key.push_back(cell(records[i].fields, column));
    incidents.all.push_back(std::move(incident));
  }
  return incidents;
}

}  // namespace varpulis::backtest
