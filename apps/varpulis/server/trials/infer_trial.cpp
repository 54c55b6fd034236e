// Reads a client's file as the command line would, and returns its events in the form that the ingestion routes accept.
#include <chrono>

#include "apps/varpulis/server/trials/trial_kinds.h"
#include "apps/varpulis/text/readable_times.h"
#include "codec/json_value.h"
#include "data/amount.h"
#include "data/epoch_builder.h"
#include "data/members.h"
#include "input/input_verdict.h"
#include "input/ordering.h"
#include "interactive/event_shapes.h"

namespace varpulis::app {
namespace {

Result<codec::ReaderOptions> inference_input(const Trial& trial, TrialBadRecords& bad_records) {
  codec::ReaderOptions options = trial.input(bad_records);
  options.times = {{.event = {},
                    .field = trial.given("time_field"),
                    .format = trial.given("time_format"),
                    .zone = trial.given("time_zone")}};
  // Supplies the year of timestamps that have none, as in syslog.
  options.now = EventTime{std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
  options.decode.ignores_type_members = trial.given("type_field") == "none";
  options.table.sheet = trial.given("sheet");
  const std::string decimal = trial.given("decimal");
  if (decimal == "comma") options.csv.decimal = codec::DecimalMark::comma;
  if (decimal == "point") options.csv.decimal = codec::DecimalMark::point;
  VARPULIS_TRY(const std::optional<std::int64_t> header_line, trial.body.number_if_given("header_line"));
  options.csv.header_line = static_cast<std::uint64_t>(header_line.value_or(0));
  if (const std::string columns = trial.body.json("columns"); !columns.empty()) {
    data::Map request;
    request.set("columns", codec::parse_json(columns));
    for (const data::Map& column : data::objects_member(request, "columns"))
      options.csv.column_types.emplace_back(data::text_member(column, "name"), data::text_member(column, "type"));
  }
  return options;
}

/// JSON has no amounts, so `$5.50` becomes its number.
std::string inferred_event(const data::Rows& rows, std::size_t i) {
  data::Map fields;
  rows.batch->for_each_field(rows.row(i), [&](std::size_t column) {
    const data::Value value = rows.batch->columns[column]->value(rows.row(i));
    fields.set(rows.batch->schema->name(column), data::for_comparison(value));
  });
  return JsonObject(JsonStyle::compact)
      .set("event_type", rows.type_of(i))
      .set("timestamp", format_time(rows.time(i)))
      .set_json("fields", data::json_text_of(data::Value::map(std::move(fields))))
      .text();
}

struct InferredSample {
  static constexpr std::size_t bytes_max = std::size_t{24} << 20U;

  std::uint64_t listed_max = 0;
  JsonList events = {};
  std::uint64_t listed = 0;
  std::size_t bytes = 0;
  bool is_truncated = false, has_times = false;
  interactive::EventShapes shapes = {};

  void add(const data::Epoch& epoch) {
    shapes.add(epoch);
    std::vector<std::string> by_position(epoch.positions);
    for (const data::Rows& typed : epoch.types) {
      const data::Rows rows = with_readable_times(typed, 0, typed.size());
      for (std::size_t i = 0; i < rows.size(); ++i) {
        by_position[rows.position(i)] = inferred_event(rows, i);
        has_times = has_times || rows.time(i).ns != 0;
      }
    }
    for (const std::string& event : by_position) {
      if (event.empty()) continue;  // a tick
      bytes += event.size();
      is_truncated = listed == listed_max || bytes > bytes_max;
      if (is_truncated) return;
      events.add_json(event);
      ++listed;
    }
  }
};

/// Empty if the request or the format's own rule names the field.
std::string detected_time_field(const codec::EventReader& reader) {
  const std::vector<codec::InputPlace> places = reader.places();
  if (places.empty()) return {};
  const codec::InputVerdict verdict = codec::input_verdict(places.front().verdict);
  return verdict.found ? verdict.found->field : std::string();
}

}  // namespace

Result<TrialAnswer> try_inference(const Trial& trial) {
  constexpr std::int64_t listed_default = 1'000;
  constexpr std::size_t positions_max = 1024;
  VARPULIS_TRY(const std::optional<std::int64_t> limit, trial.body.number_if_given("limit"));
  TrialBadRecords bad_records;
  VARPULIS_TRY(const codec::ReaderOptions input, inference_input(trial, bad_records));
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_ordered_reader(input));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  InferredSample sample{.listed_max = static_cast<std::uint64_t>(limit.value_or(listed_default))};
  for (bool has_more = true; has_more && !sample.is_truncated;) {
    VARPULIS_TRY(has_more, reader->read(builder, positions_max));
    if (builder.positions() > 0) sample.add(builder.finish());
  }

  JsonList notes;
  for (const codec::Finding& finding : reader->findings())
    notes.add(JsonObject().set("text", finding.text).set("warning", finding.severity != Severity::note));
  JsonObject answer;
  answer.set("declarations", sample.shapes.declarations()).set("has_times", sample.has_times);
  if (const std::string field = detected_time_field(*reader); !field.empty()) answer.set("time_field", field);
  answer.set("events", sample.events)
      .set("truncated", sample.is_truncated)
      .set("bad_records", bad_records.json())
      .set("bad_record_count", bad_records.count)
      .set("notes", notes);
  return TrialAnswer{.rest = answer.text()};
}

}  // namespace varpulis::app
