#include "live/route_records.h"

#include <fmt/format.h>

#include "base/base64.h"
#include "formats/json/json_writer.h"
#include "plan/time_marks.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::string_view route_gap_prefix = "missing rows: ";
constexpr std::string_view route_outlier_type = "(outlier)", route_limits_type = "(limits)";

struct RouteRecord {
  std::string type;
  EventTime time;
  std::vector<data::Map::Entry> fields;
};

std::optional<RouteRecord> parse_route_record(std::string_view line, bool with_fields = true) {
  if (!is_route_row(line) && !is_route_time(line)) return std::nullopt;
  const std::string bytes = from_base64(line.substr(1)).value_or("");
  state::SnapshotReader from(bytes);
  RouteRecord record;
  if (!from.get(record.type) || !from.get(record.time)) return std::nullopt;
  if (record.time == EventTime::min() || record.time == EventTime::max()) return std::nullopt;
  while (with_fields && !from.at_end()) {
    data::Map::Entry& field = record.fields.emplace_back();
    if (!from.get(field.first) || !from.get(field.second) || field.second.is_missing()) return std::nullopt;
  }
  return record;
}

}  // namespace

void append_route_row(std::string& lines, const data::Rows& rows, std::size_t index) {
  state::SnapshotWriter to;
  to.put(rows.type_of(index));
  to.put(rows.time(index));
  rows.batch->for_each_field(rows.row(index), [&](std::size_t column) {
    to.put(std::string_view(rows.batch->schema->name(column)));
    to.put(rows.batch->columns[column]->value(rows.row(index)));
  });
  if (to.bytes().size() > route_record_bytes_max / 4 * 3)
    return codec::make_nested_json_writer()->write(rows, index, 1, lines);
  append_base64(lines += 'R', to.bytes());
  lines += '\n';
}

void append_route_time(std::string& lines, std::string_view type, EventTime time) {
  state::SnapshotWriter to;
  to.put(type);
  to.put(time);
  append_base64(lines += 'T', to.bytes());
  lines += '\n';
}

void append_route_outlier(std::string& lines, EventTime trusted) {
  append_route_time(lines, route_outlier_type, trusted);
}

std::optional<EventTime> route_outlier(std::string_view record) {
  const std::optional<RouteRecord> mark = is_route_time(record) ? parse_route_record(record, false) : std::nullopt;
  return mark && mark->type == route_outlier_type ? std::optional(mark->time) : std::nullopt;
}

void append_route_limits(std::string& lines, const data::WatermarkLimits& limits, EventTime clock) {
  state::SnapshotWriter to;
  to.put(route_limits_type);
  to.put(clock);
  for (const data::WatermarkLimit& each : limits) {
    to.put(each.type);
    to.put(data::Value::integer(each.time.ns));
  }
  append_base64(lines += 'T', to.bytes());
  lines += '\n';
}

std::optional<data::WatermarkLimits> route_limits(std::string_view record) {
  const std::optional<RouteRecord> mark = is_route_time(record) ? parse_route_record(record) : std::nullopt;
  if (!mark || mark->type != route_limits_type) return std::nullopt;
  data::WatermarkLimits limits;
  for (const auto& [type, time] : mark->fields) {
    if (time.kind() == data::Kind::integer) limits.push_back({.type = type, .time = {time.as_integer()}});
  }
  return limits;
}

std::optional<EventTime> route_peer_time(std::string_view record) {
  const std::optional<RouteRecord> mark = is_route_time(record) ? parse_route_record(record, false) : std::nullopt;
  return mark && mark->type.starts_with(plan::peer_prefix) ? std::optional(mark->time) : std::nullopt;
}

std::string route_gap_record(std::uint64_t rows) { return fmt::format("{}{}", route_gap_prefix, rows); }

std::optional<std::int64_t> route_record_time(std::string_view record) {
  const std::optional<RouteRecord> parsed = parse_route_record(record, false);
  return parsed ? std::optional(parsed->time.ns) : std::nullopt;
}

Result<void> decode_route_record(std::string_view record, data::EpochBuilder& builder) {
  if (record.starts_with(route_gap_prefix)) {
    return Error(ErrorCode::invalid_data,
                 "rows that the route delivered earlier are missing from this pipeline's state, which was lost or "
                 "restored. Hint: send the affected input again");
  }
  std::optional<RouteRecord> parsed = parse_route_record(record);
  if (!parsed)
    return Error(ErrorCode::invalid_data,
                 "corrupt route record: it is not in the internal format that pipelines exchange. Hint: stop other "
                 "clients from publishing to the route's topic, and send their events to the pipeline's API instead; "
                 "`varpulis cluster status` lists the routes");
  if (is_route_time(record)) {
    parsed->type.insert(0, plan::time_mark_prefix);
    // A reader of all events, such as the list of recent input, has no use for marks.
    const data::Projection::Type* const wanted = builder.projection().find(parsed->type);
    if (wanted == nullptr || wanted->everything) {
      builder.tick(parsed->time);  // a new position lets a checkpoint release the journal entry
      return {};
    }
  }
  data::TypeBuilder& type = builder.type(parsed->type);
  if (!type.wanted()) parsed->fields.clear();
  for (const auto& [name, value] : parsed->fields) {
    if (data::ColumnBuilder* const column = type.field(name)) column->value(type.row(), value);
  }
  builder.end_event(type, parsed->time);
  return {};
}

void count_time_marks(data::Epoch& epoch) {
  for (const data::Rows& rows : epoch.types) {
    if (rows.empty() || !rows.type || !rows.type->starts_with(plan::time_mark_prefix)) continue;
    epoch.ticks += static_cast<std::uint32_t>(rows.size());
    epoch.in_order = false;  // the fast paths for ordered input take stream time from the rows
  }
}

}  // namespace varpulis::live
