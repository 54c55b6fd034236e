#include "runtime/tasks/messages.h"

#include <algorithm>

#include <fmt/format.h>

namespace varpulis::runtime {
namespace {

/// The layout of all messages, for a WireWriter or a WireReader.
template <typename Wire>
class MessageLayout {
 public:
  explicit MessageLayout(Wire& wire) : wire_(wire) {}

  void one(TaskRequest& of) {
    choice(of.kind, TaskRequest::Kind::load);
    wire_.epoch(of.first_position, of.positions);
    all(of.reports_late_rows, of.reports_stage_rows, of.environment, of.clock, of.timeline, of.regions, of.states);
    one(of.watermark_limits);
    wire_.require(std::ranges::is_sorted(of.watermark_limits, {}, &data::LimitChange::position));
    if constexpr (Wire::reads) {
      for (std::uint32_t position = 0; wire_.is_valid() && !wire_.is_complete(); of.outliers.push_back(position))
        wire_.position(position);
      wire_.require(std::ranges::is_sorted(of.outliers));
    } else {
      for (const std::uint32_t position : of.outliers) wire_.position(position);
    }
  }
  void one(TaskReply& of) {
    wire_.epoch(of.first_position, of.positions);
    all(of.regions, of.late_rows, of.stage_rows, of.states, of.load_error);
  }

 private:
  template <typename... T>
  void all(T&... members) {
    (one(members), ...);
  }
  template <typename T>
  void one(T& simple) {
    wire_.item(simple);
  }
  template <typename T>
  void one(std::vector<T>& elements) {
    if constexpr (Wire::reads) {
      for (std::size_t left = wire_.count(); left > 0 && wire_.is_valid(); --left) one(elements.emplace_back());
    } else {
      wire_.item(elements.size());
      for (T& each : elements) one(each);
    }
  }
  template <typename T>
  void one(std::optional<T>& optional) {
    bool is_set = optional.has_value();
    one(is_set);
    if (is_set) one(optional ? *optional : optional.emplace());
  }
  template <typename A, typename B>
  void one(std::pair<A, B>& pair) {
    all(pair.first, pair.second);
  }
  template <typename Enum>
  void choice(Enum& chosen, Enum last) {
    auto number = static_cast<std::uint8_t>(chosen);
    one(number);
    wire_.require(number <= static_cast<std::uint8_t>(last));
    chosen = static_cast<Enum>(number);
  }

  void one(std::vector<catalog::TimeStep>& steps) { wire_.item(steps); }
  void one(data::WatermarkLimit& of) { all(of.type, of.time); }
  void one(data::LimitChange& of) { all(of.position, of.limits); }
  void one(OperatorState& of) { all(of.rank, of.op, of.version, of.bytes); }
  void one(plan::LateStart& of) { all(of.rank, of.op, of.until); }
  void one(TaskEnvironment& of) { all(of.variables, of.time_parser, of.late_starts); }
  void one(StageInput& of) { all(of.steps, of.time); }
  void one(RegionInput& of) { all(of.raw, of.front, of.stages, of.foreign); }
  void one(Produced& of) { all(of.rows, of.routed, of.late); }
  void one(catalog::Deadline& of) { all(of.time, of.inclusive, of.release, of.first, of.first_text); }
  void one(catalog::StateUsage& of) { all(of.keys, of.rows, of.bytes, of.most_rows); }
  void one(OperatorStatus& of) { all(of.usage, of.deadline, of.lower_bound); }
  void one(StageOutput& of) { all(of.effects.chunks(), of.turns, of.counts, of.operators, of.produced, of.finished); }
  void one(RegionOutput& of) { all(of.waits_at, of.published, of.stages, of.trace); }
  void one(ObservedRows& of) { all(of.stream, of.rows, of.watermark); }

  void one(catalog::ShardNotes::Turn& of) {
    one(of.origin);
    if (of.origin != 0) all(of.wave, of.due, of.first, of.tie_break);
  }
  void one(catalog::DueTime& of) { all(of.time, of.sequence); }
  void one(TracedMoment& of) {
    wire_.position(of.moment.position);
    all(of.id, of.moment.rank, of.moment.due, of.moment.key, of.moment.is_release, of.op, of.first, of.first_text,
        of.turn);
  }
  void one(Frontier& of) { all(of.bound, of.pending); }
  void one(FrontierHistory& of) { all(of.initial, of.changes); }
  void one(ChainTrace& of) { all(of.moments, of.frontiers); }
  void one(StageRunner::Counts& of) {
    // Earlier releases expect exactly this many counters, so later ones are sent by name, unless they are zero.
    constexpr auto fixed = static_cast<std::size_t>(catalog::Counter::search_abandoned);
    const auto name_of = [](std::size_t i) { return fmt::format("\x1f{}", name(static_cast<catalog::Counter>(i))); };
    std::vector<std::pair<std::string, std::uint64_t>> named(of.named.begin(), of.named.end());
    for (std::size_t i = fixed; i < of.counters.size(); ++i) {
      if (of.counters[i] > 0) named.emplace_back(name_of(i), of.counters[i]);
    }
    all(of.rows_in, of.rows_out, of.outputs, of.operators, named);
    for (std::size_t i = 0; i < fixed; ++i) one(of.counters[i]);
    if constexpr (Wire::reads) {
      of.named.insert(named.begin(), named.end());
      for (std::size_t i = fixed; i < of.counters.size() && !of.named.empty(); ++i) {
        if (const auto later = of.named.extract(name_of(i))) of.counters[i] = later.mapped();
      }
    }
  }
  void one(EffectBuffer::Chunk& of) {
    choice(of.kind, EffectKind::match);
    all(of.stage, of.op, of.sink, of.rows, of.lines, of.alerts);
    wire_.require(of.size() > 0 && of.alerts.size() == (of.kind == EffectKind::alert ? of.lines.size() : 0));
    if (of.kind != EffectKind::match) return;
    for (EffectBuffer::Line& line : of.lines) {
      if constexpr (Wire::reads) line.match = std::make_shared<catalog::MatchRecord>();
      one(*line.match);
    }
  }
  void one(EffectBuffer::Line& of) {
    auto which = static_cast<std::uint8_t>(of.which + 1);
    wire_.position(of.position);
    all(of.list, of.deadline, of.text, of.extra, which);
    choice(of.level, catalog::LogLevel::trace);
    of.which = static_cast<std::int8_t>(which - 1);
  }
  void one(EffectBuffer::Raised& of) {
    wire_.position(of.origin.position);
    all(of.origin.root, of.origin.time, of.origin.severity.argument, of.origin.severity.field);
  }
  void one(catalog::MatchRecord& of) {
    all(of.id, of.stream, of.root, of.time, of.deadline, of.partition, of.timed_out, of.events, of.left_out);
  }
  void one(catalog::MatchRecord::Event& of) {
    all(of.position, of.time, of.step);
    // Matches that took the same event share its fields, which are sent once.
    std::size_t number = 0;
    if constexpr (!Wire::reads) number = event_numbers_.try_emplace(of.fields.get(), events_.size()).first->second;
    one(number);
    if (number < events_.size()) {
      of.fields = events_[number];
      return;
    }
    data::Value fields = of.fields ? data::Value::map(*of.fields) : data::Value();
    one(fields);
    if (Wire::reads && fields.kind() == data::Kind::map) of.fields = std::make_shared<const data::Map>(fields.as_map());
    events_.push_back(of.fields);
  }

  Wire& wire_;
  std::vector<std::shared_ptr<const data::Map>> events_;
  std::map<const data::Map*, std::size_t> event_numbers_;
};

template <typename Message>
std::string encode_message(Message& message) {
  WireWriter wire;
  MessageLayout(wire).one(message);
  return wire.take();
}

template <typename Message>
Result<Message> decode_message(std::string_view bytes, WireNames& known) {
  WireReader wire(bytes, known);
  Message message;
  MessageLayout(wire).one(message);
  if (!wire.is_complete()) return corrupt_task_message(fmt::format("its {} bytes cannot be decoded", bytes.size()));
  return message;
}

data::Rows rows_of_keys(data::KeysPtr keys, data::Selection selection) {
  static const data::SchemaPtr no_fields = std::make_shared<const data::Schema>();
  auto batch = std::make_shared<data::Batch>();
  batch->schema = no_fields;
  batch->rows = static_cast<std::uint32_t>(keys->position.size());
  return {
      .batch = std::move(batch), .keys = std::move(keys), .selection = std::move(selection), .type = {}, .types = {}};
}

}  // namespace

std::string encode(TaskRequest request) { return encode_message(request); }

std::string encode(TaskReply reply) { return encode_message(reply); }

Result<TaskRequest> decode_request(std::string_view bytes, WireNames& known) {
  return decode_message<TaskRequest>(bytes, known);
}

Result<TaskReply> decode_reply(std::string_view bytes, WireNames& known) {
  return decode_message<TaskReply>(bytes, known);
}

Result<std::string> save_reply(std::string snapshot) {
  WireNames names;
  VARPULIS_TRY(TaskRequest saved, decode_request(std::exchange(snapshot, {}), names));
  return encode(TaskReply{.states = std::move(saved.states)});
}

Error corrupt_task_message(std::string_view fault) {
  return {ErrorCode::invalid_data,
          fmt::format("invalid task message: {}. Hint: run the same release on all workers", fault)};
}

data::Rows without_fields(const data::Rows& rows) {
  if (rows.empty()) return {};
  data::Rows result = rows_of_keys(rows.keys, rows.selection);
  result.type = rows.type;
  return result;
}

data::Rows rows_of_steps(catalog::TimeSteps steps) {
  auto keys = std::make_shared<data::Keys>();
  keys->position.resize(steps.size());
  keys->time.resize(steps.size());
  for (std::size_t i = 0; i < steps.size(); ++i) {
    keys->position[i] = steps[i].position;
    keys->time[i] = steps[i].time.ns;
  }
  return rows_of_keys(std::move(keys), data::Selection::all(steps.size()));
}

}  // namespace varpulis::runtime
