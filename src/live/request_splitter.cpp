#include "live/request_splitter.h"

#include "base/hinted_message.h"
#include "codec/padding.h"
#include "data/xxh3.h"
#include "formats/json/scanned_lines.h"
#include "input/record_source.h"
#include "live/decode/type_selection.h"
#include "live/input_declarations.h"
#include "live/message_lines.h"
#include "live/route_records.h"
#include "live/sql_tables.h"
#include "plan/make_plan.h"

namespace varpulis::live {
namespace {

constexpr std::size_t split_types_max = 4096;

std::uint32_t task_by_content(std::string_view event, std::uint32_t tasks) {
  event = event.substr(0, std::min(event.find(RequestKeys::content_end), event.size() - 1));
  return static_cast<std::uint32_t>(XXH3_64bits(event.data(), event.size()) % tasks);
}

std::string request_lines(std::span<const std::string_view> events) {
  std::size_t bytes = codec::Input::padding;
  for (const std::string_view event : events) bytes += event.size() + 1;
  std::string lines;
  lines.reserve(bytes);
  for (const std::string_view event : events) append_message(lines, event, {});
  return lines;
}

}  // namespace

Result<std::unique_ptr<RequestSplitter>> RequestSplitter::open(const plan::Plan& plan, std::uint32_t tasks) {
  // As Intake reads requests.
  codec::ReaderOptions input;
  use_declarations(input, plan);
  VARPULIS_TRY(codec::DecodeOptions options, codec::RecordSource::compiled(input));
  options.is_utf8 = true;
  options.event_type = "Event";
  options.is_event_type_explicit = false;
  options.selectable_types = TypeSelection(plan).selectable_types("Event", nullptr);
  return std::unique_ptr<RequestSplitter>(new RequestSplitter(plan, tasks, std::move(options)));
}

RequestSplitter::RequestSplitter(const plan::Plan& plan, std::uint32_t tasks, codec::DecodeOptions options)
    : tasks_(tasks),
      keys_(plan, tasks),
      sql_(plan.sql),
      options_(std::move(options)),
      faults_({.source = {}, .sink = this, .time_use = options_.time_use}) {
  guard_.configure(plan.input, false);
  guard_.set_types_following_clock(tables_following_clock(plan));
  restart_decoder();
}

void RequestSplitter::add(const codec::BadRecord& /*record*/) { rejected_.push_back(builder_->positions()); }

void RequestSplitter::restart_decoder() {
  decoder_.emplace(options_, faults_);
  plan::add_any_case_tables(sql_, projection_);
  builder_.emplace(projection_);
}

bool RequestSplitter::learn_types(const data::Epoch& epoch) {
  const std::size_t before = type_count_;
  for (const data::Rows& rows : epoch.types) {
    if (projection_.find(*rows.type) != nullptr) continue;
    ++type_count_;
    projection_.add_type(*rows.type);
    for (const std::string& field : keys_.fields_of(*rows.type)) projection_.add_field(*rows.type, field);
  }
  if (type_count_ > before) restart_decoder();
  return type_count_ > before;
}

void RequestSplitter::decode(const codec::Chunk& lines, const RequestKeys& keys, const PeerMarks& marks) {
  constexpr std::size_t positions_max = 4096;
  codec::ScanCursor cursor{.scanned = keys.scanned, .text = std::to_address(lines.bytes.begin())};
  std::vector<Event> by_position;
  data::Buffer<std::uint32_t> tasks;
  events_.clear();
  for (codec::Chunk rest = lines; !rest.bytes.empty();) {
    rejected_.clear();
    const std::size_t used = keys.scanned ? decoder_->decode_scanned(rest, cursor, *builder_, positions_max)
                                          : decoder_->decode(rest, *builder_, positions_max);
    const data::Epoch epoch = builder_->finish();
    if (used == 0) return;
    if (learn_types(epoch)) continue;
    rest.bytes.remove_prefix(used);
    by_position.resize(epoch.positions);
    for (const data::Rows& rows : epoch.types) {
      const auto type = static_cast<std::uint32_t>(marks.index_of(*rows.type));
      const bool has_key = keys_.assign(rows, tasks);
      const bool is_broadcast = keys_.is_broadcast(*rows.type);
      for (std::size_t i = 0; i < rows.size(); ++i) {
        const std::uint32_t task = is_broadcast ? every_task : has_key ? tasks[i] : any_task;
        by_position[rows.position(i)] = {.time = rows.time(i),
                                         .type = type,
                                         .task = task,
                                         .follows_clock = guard_.follows_clock(*rows.type, rows.time(i))};
      }
    }
    auto next = by_position.begin();
    for (const std::uint32_t position : rejected_) {
      events_.insert(events_.end(), std::exchange(next, by_position.begin() + position),
                     by_position.begin() + position);
      events_.emplace_back();
    }
    events_.insert(events_.end(), next, by_position.end());
  }
}

void RequestSplitter::preview_clocks(EventTime arrival) {
  for (std::size_t i = 0; i < events_.size() && guard_.needs_preview(); ++i) {
    if (events_[i].time <= guard_.limit(arrival)) guard_.preview(events_[i].time, {.at = arrival, .written = arrival});
  }
  guard_.end_probation();
}

Result<void> RequestSplitter::divide(std::span<const std::string_view> events, const RequestKeys& keys,
                                     EventTime arrival, PeerMarks& marks, SplitRequest& split) {
  if (type_count_ > split_types_max) {
    type_count_ = 0;
    projection_ = {};
    restart_decoder();
  }
  const auto text = std::make_shared<std::string>(request_lines(events));
  const std::size_t size = text->size();
  codec::pad(*text);
  const std::shared_ptr<const void> owner = text;
  faults_.times.arrival = arrival;
  faults_.times.not_after = guard_.limit(arrival);
  guard_.expect({.at = arrival, .written = arrival}, *builder_);
  decode({.bytes = {text->data(), size}, .is_last = true, .owner = &owner}, keys, marks);
  if (events_.size() != events.size()) {
    const std::string cause = faults_.stop() ? faults_.stop()->message() : "they are not one JSON object each";
    faults_ = codec::Faults(faults_.options());
    restart_decoder();
    return Error(ErrorCode::invalid_data,
                 with_default_hint("cannot divide the events by key: " + cause, "correct them and send them again"));
  }
  preview_clocks(arrival);

  split.parts.resize(tasks_, {.elements = {}, .keys = {.request = keys.request}});
  for (SplitRequest::Part& part : split.parts) part.elements.reserve(events.size() * 5 / 4 / tasks_);
  const PeerMarks::Send add_mark = [&split](std::uint32_t task, std::string_view record) {
    split.parts[task].elements.emplace_back(split.marks.emplace_back(request_mark(record)));
  };
  const EventTime limit = std::min(guard_.limit(arrival), EventTime{EventTime::max().ns - 1});
  auto id = keys.events.begin();
  for (std::size_t i = 0; i < events.size() && split.marks.size() <= marks_max; ++i) {
    const Event& event = events_[i];
    // A task makes a dead letter of an event that is too far ahead.
    const bool is_valid = event.time <= limit, is_broadcast = is_valid && event.task == every_task;
    const EventTime trusted = is_valid && !event.follows_clock ? guard_.check(event.time).trusted : event.time;
    const std::uint32_t first = is_broadcast               ? 0
                                : event.task >= every_task ? task_by_content(events[i], tasks_)
                                                           : event.task;
    const bool has_id = id != keys.events.end() && id->event == i;
    for (std::uint32_t task = first; task < (is_broadcast ? tasks_ : first + 1); ++task) {
      if (trusted != event.time) {
        std::string record;
        append_route_outlier(record, trusted);
        add_mark(task, record);
      } else if (event.follows_clock) {
        marks.flush(task, add_mark);
      } else if (is_valid) {
        marks.observe(event.type, event.time, task, add_mark);
      }
      SplitRequest::Part& part = split.parts[task];
      if (has_id) part.keys.events.push_back({.event = part.elements.size(), .id = id->id});
      part.elements.push_back(events[i]);
      part.has_events = true;
    }
    if (has_id) ++id;
    split.broadcast += is_broadcast ? 1 : 0;
  }
  split.has_outliers = !guard_.take_outliers().empty();
  for (std::uint32_t task = 0; task < tasks_; ++task) {
    if (!split.parts[task].elements.empty()) marks.flush(task, add_mark);
  }
  if (split.marks.size() <= marks_max) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("the {} events of this request span too much time for {} tasks: they need more than {} time "
                           "marks. Hint: send smaller batches",
                           events.size(), tasks_, marks_max));
}

}  // namespace varpulis::live
