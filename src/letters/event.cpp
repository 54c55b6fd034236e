#include "letters/event.h"

#include <nlohmann/json.hpp>

#include "base/hinted_message.h"
#include "data/json_tree.h"
#include "data/text.h"
#include "input/reader.h"
#include "live/input_declarations.h"
#include "live/message_lines.h"

namespace varpulis::letters {
namespace {

struct FirstCause final : codec::BadRecords {
  void add(const codec::BadRecord& record) override {
    if (text.empty()) text = record.cause;
  }
  std::string text;
};

bool is_type_of(const plan::Plan& plan, std::string_view name) {
  return std::ranges::any_of(plan.sources, [&](const sema::BoundSource& source) { return source.event == name; });
}

std::string with_type(const Letter& letter, const plan::Plan& plan) {
  const nlohmann::json json = data::json_tree(letter.record);
  if (!json.is_object() || json.contains("event_type") || json.contains("_event_type") || json.contains("type") || !is_type_of(plan, letter.source)) return letter.record;
  std::string text = "{\"event_type\": ";
  data::append_json_text(text, letter.source);
  const std::string_view members = std::string_view(letter.record).substr(letter.record.find('{') + 1);
  return fmt::format("{}{}{}", text, json.empty() ? "" : ", ", members);
}

}  // namespace

Result<std::string> event_of(const Letter& letter, const plan::Plan& plan) {
  if (letter.is_damaged) return Error(ErrorCode::invalid_data, letter.cause);
  std::string event = with_type(letter, plan);
  FirstCause cause;
  std::string line;
  live::append_message(line, event, {});
  codec::ReaderOptions options{
      .path = "event", .text = std::move(line), .format = &codec::evt_format(), .bad_records = &cause};
  live::use_declarations(options, plan);
  options.decode.finds_time = false;
  options.sql.is_partial = true;
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(options));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  std::size_t events = 0;
  for (bool goes_on = true; goes_on;) {
    VARPULIS_TRY(goes_on, reader->read(builder, 2));
    events += builder.finish().positions;
  }
  if (!cause.text.empty())
    return Error(ErrorCode::invalid_data,
                 with_default_hint(fmt::format("the record is still not a valid event: {}", cause.text),
                                   "correct the record and resubmit it, or remove it with `varpulis dlq drop`"));
  if (events != 1)
    return Error(ErrorCode::invalid_data,
                 fmt::format("the record must contain exactly one event, got {}. Hint: edit the record and resubmit "
                             "it, or remove it with `varpulis dlq drop`",
                             events));
  return event;
}

}  // namespace varpulis::letters
