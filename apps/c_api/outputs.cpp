#include "apps/c_api/outputs.h"

#include "apps/c_api/typed_json.h"
#include "formats/json/json_writer.h"
#include "formats/shared/table/arrow_export.h"
#include "report/match_timeline.h"

namespace varpulis::c_api {
namespace {

Result<data::Rows> find_output_table(const Outputs& outputs, std::string_view type) {
  for (const data::Rows& table : outputs.collected.tables) {
    if (*table.type == type) return table;
  }
  if (!outputs.declared->contains(type))
    return Error(
        ErrorCode::not_found,
        fmt::format("there are no outputs of type `{}`. Hint: varpulis_outputs_types() lists the types", type));
  return data::Rows{.batch = std::make_shared<data::Batch>(data::Batch{.schema = std::make_shared<data::Schema>()}),
                    .keys = std::make_shared<data::Keys>()};
}

JsonObject match_object(const catalog::MatchRecord& match) {
  JsonList events;
  for (const catalog::MatchRecord::Event& event : match.events) {
    const catalog::PatternStep& step = match.pattern->steps[event.step];
    events.add(JsonObject()
                   .set("event_type", step.type)
                   .set("alias", step.alias)
                   .set("position", event.position)
                   .set_json("time", typed_json(data::Value::timestamp(event.time)))
                   .set("fields", typed_json_object(*event.fields)));
  }
  return JsonObject()
      .set("id", match.id)
      .set("stream", match.stream)
      .set_json("time", typed_json(data::Value::timestamp(match.time)))
      .set("timed_out", match.timed_out)
      .set("events", events)
      .set("text", report::timeline_text(match, {}))
      .set("svg", report::matches_svg({.title = match.stream, .matches = {match}}));
}

}  // namespace

std::string Outputs::types_json() const {
  std::map<std::string_view, std::size_t> rows;
  for (const auto& type : *declared) rows[type.first] = 0;
  for (const data::Rows& table : collected.tables) rows[*table.type] = table.size();
  JsonObject object;
  for (const auto& [type, count] : rows) object.set(type, count);
  return object.text();
}

Result<std::string> Outputs::json_lines(const char* type, bool is_typed, std::uint64_t& non_finite) const {
  std::string lines;
  const std::unique_ptr<codec::OutputWriter> writer = is_typed ? nullptr : codec::make_json_lines_writer();
  const auto write = [&](const data::Rows& rows, std::size_t begin, std::size_t count) {
    if (writer) return writer->write(rows, begin, count, lines);
    for (std::size_t i = begin; i < begin + count; ++i)
      lines.append(typed_json_object(codec::result_record(rows, i)).text()).push_back('\n');
  };
  if (type == nullptr) {
    for (const OutputTables::Run& run : collected.order) write(collected.tables[run.table], run.begin, run.count);
  } else {
    VARPULIS_TRY(const data::Rows table, find_output_table(*this, type));
    if (!table.empty()) write(table, 0, table.size());
  }
  if (writer) non_finite += writer->non_finite();
  return lines;
}

Result<ArrowArrayStream> Outputs::arrow(std::string_view type, std::uint64_t& non_finite) const {
  VARPULIS_TRY(const data::Rows table, find_output_table(*this, type));
  const auto fields = declared->find(type);
  return export_table(table, fields == declared->end() ? std::vector<std::string>() : fields->second, input_types,
                      non_finite);
}

std::string Outputs::matches_json() const {
  JsonList matches;
  for (const catalog::MatchRecord& match : drawings.matches) matches.add(match_object(match));
  return JsonObject().set("matches", matches).set("omitted", drawings.left_out).text();
}

}  // namespace varpulis::c_api
