#include "server/shape.h"

#include <algorithm>
#include <charconv>

#include "base/json_writer.h"
#include "hosting/cause.h"

namespace varpulis::server {
namespace {

bool is_name(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_'; }

class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text) {}

  Result<Shape> whole() {
    VARPULIS_TRY(Shape shape, any());
    if (next() != '\0') return wrong("its end");
    return shape;
  }

 private:
  [[nodiscard]] char next() {
    while (at_ < text_.size() && text_[at_] == ' ') ++at_;
    return at_ < text_.size() ? text_[at_] : '\0';
  }
  bool take(char c) {
    if (next() != c) return false;
    ++at_;
    return true;
  }
  [[nodiscard]] Error wrong(std::string_view expected) const { return Error(ErrorCode::internal, fmt::format("expected {} at `{}` of the shape `{}`", expected, text_.substr(at_), text_)); }
  std::string word() {
    static_cast<void>(next());
    const std::size_t begin = at_;
    while (at_ < text_.size() && is_name(text_[at_])) ++at_;
    return std::string(text_.substr(begin, at_ - begin));
  }

  Result<Shape> any() {
    if (take('{')) return object();
    if (take('[')) {
      VARPULIS_TRY(Shape element, any());
      if (!take(']')) return wrong("`]`");
      Shape list{.kind = Shape::Kind::list};
      list.element.push_back(std::move(element));
      return list;
    }
    if (next() == '"') return choice();
    const std::string name = word();
    static constexpr std::pair<std::string_view, Shape::Kind> plain[] = {{"text", Shape::Kind::text},    {"int", Shape::Kind::integer}, {"number", Shape::Kind::number},
                                                                         {"bool", Shape::Kind::boolean}, {"time", Shape::Kind::time},   {"any", Shape::Kind::any}};
    for (const auto& [word, kind] : plain) {
      if (name == word) return Shape{.kind = kind};
    }
    if (name == "count") return count();
    if (std::ranges::find(named_shapes(), name, &NamedShape::name) == named_shapes().end()) return wrong(fmt::format("a known name instead of `{}`", name));
    return Shape{.kind = Shape::Kind::named, .name = name};
  }
  Result<Shape> count() {
    Shape shape{.kind = Shape::Kind::count};
    if (!take('(')) return shape;
    const std::string most = word();
    if (std::from_chars(most.data(), most.data() + most.size(), shape.maximum).ec != std::errc() || !take(')')) return wrong("a number and `)`");
    return shape;
  }
  Result<Shape> choice() {
    Shape shape{.kind = Shape::Kind::choice};
    do {
      if (!take('"')) return wrong("`\"`");
      const std::size_t end = std::min(text_.find('"', at_), text_.size());
      shape.choices.emplace_back(text_.substr(at_, end - at_));
      at_ = std::min(end + 1, text_.size());
    } while (take('|'));
    return shape;
  }
  Result<Shape> object() {
    Shape shape{.kind = Shape::Kind::object};
    while (!take('}')) {
      Shape::Member member{.name = take('*') ? "*" : word(), .shape = {}};  // `*`: members of any name
      if (member.name.empty()) return wrong("a name");
      member.is_optional = take('?');
      if (!take(':')) return wrong("`:`");
      VARPULIS_TRY(member.shape, any());
      shape.members.push_back(std::move(member));
      if (!take(',') && next() != '}') return wrong("`,` or `}`");
    }
    return shape;
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

std::string type(std::string_view name, bool may_be_null) { return may_be_null ? fmt::format("[\"{}\", \"null\"]", name) : fmt::format("\"{}\"", name); }

std::string schema_of(const Shape& shape, bool may_be_null) {
  JsonObject schema;
  switch (shape.kind) {
    case Shape::Kind::text: return schema.set_json("type", type("string", may_be_null)).text();
    case Shape::Kind::integer: return schema.set_json("type", type("integer", may_be_null)).text();
    case Shape::Kind::count:
      schema.set_json("type", type("integer", may_be_null)).set("minimum", 0);
      if (shape.maximum != 0) schema.set("maximum", shape.maximum);
      return schema.text();
    case Shape::Kind::number: return schema.set_json("type", type("number", may_be_null)).text();
    case Shape::Kind::boolean: return schema.set_json("type", type("boolean", may_be_null)).text();
    case Shape::Kind::time: return schema.set_json("type", type("string", may_be_null)).set("format", "date-time").text();
    case Shape::Kind::any: return "{}";
    case Shape::Kind::choice: {
      JsonList choices;
      for (const std::string& choice : shape.choices) choices.add(choice);
      if (may_be_null) choices.add_json("null");
      return schema.set_json("enum", choices.text()).text();
    }
    case Shape::Kind::list: return schema.set_json("type", type("array", may_be_null)).set_json("items", schema_of(shape.element.front(), false)).text();
    case Shape::Kind::named: {
      JsonObject reference;
      reference.set("$ref", "#/components/schemas/" + shape.name);
      return may_be_null ? fmt::format("{{\"oneOf\": [{}, {{\"type\": \"null\"}}]}}", reference.text()) : reference.text();
    }
    case Shape::Kind::object: break;
  }
  if (shape.members.size() == 1 && shape.members.front().name == "*") {
    schema.set_json("type", type("object", may_be_null));
    return schema.set_json("additionalProperties", schema_of(shape.members.front().shape, false)).text();
  }
  JsonObject properties;
  JsonList required;
  bool has_required = false;
  for (const Shape::Member& member : shape.members) {
    properties.set_json(member.name, schema_of(member.shape, member.is_optional));
    if (member.is_optional) continue;
    required.add(member.name);
    has_required = true;
  }
  schema.set_json("type", type("object", may_be_null)).set_json("properties", properties.text());
  if (has_required) schema.set_json("required", required.text());
  return schema.text();
}

}  // namespace

Result<Shape> Shape::parse(std::string_view text) { return Parser(text).whole(); }

std::string Shape::schema() const { return schema_of(*this, false); }

const std::vector<NamedShape>& named_shapes() {
  static const std::string cause =
      fmt::format(R"({{code: "{}", worker_id?: text, connector?: text, limit_bytes?: int}})",
                  fmt::join(hosting::cause_codes, R"(" | ")"));
  static const std::vector<NamedShape> shapes = {
      {"Cause", cause, "Why a pipeline or node is not healthy, as a stable code. Later releases may add codes."},
      {"Pipeline",
       R"({id: text, name: text, status: text, source: text, uptime_secs: int, partitions?: int, )"
       R"(partition_mode?: "independent", scope_level: "own" | "global", read_only: bool, global_template_id?: text, )"
       R"(worker_id?: text, ingest_url?: text, ingest_urls?: [text], survives?: "its machine" | "its process", )"
       R"(waits_for?: text, stalled?: text, degraded?: text, cause?: Cause, )"
       R"(source_omitted?: {bytes: int, changed_at: time}})",
       "A running program with a name and an id. `status` is running, paused, stopped, or `error: ` followed by the "
       "reason. A pipeline that runs "
       "for all tenants has the scope `global`. In a cluster, `waits_for` explains why the pipeline is not accepting "
       "events. `stalled` explains "
       "why it is cut off from its input or journal and has suspended its timers. `degraded` explains why a task does "
       "not run on its assigned worker."},
      {"Scaling",
       R"({pipeline_id: text, name: text, partitions: int, mode: "none" | "shuffle" | "source" | "independent", )"
       "partition_key?: text, degraded?: text, "
       "workers?: int, min_workers?: int, max_workers?: int, readers?: [{name: text, worker_id?: text}], "
       "min_partitions?: int, max_partitions?: int, reason: text, last_change?: text, last_change_at?: time, "
       "busiest_task?: text, busiest_task_share?: number, tasks?: [{name: text, worker_id?: text, events?: int, "
       "share?: number, state_bytes?: int, top_keys?: [{key: text, events: int}]}]}",
       "The partitions of a pipeline. `reason` and `last_change` explain automatic scaling. Shares range from 0 to 1, "
       "and the counts of `top_keys` are estimates. The load of a task is omitted while it is unknown."},
      {"Worker",
       R"({id: text, address: text, status: "ready" | "unhealthy" | "draining", pipelines_running: int, max_pipelines: int, cpu_cores: int, assigned_pipelines: [text], events_processed: int, seconds_since_heartbeat: int, version: text, labels: text, registered_at: time, takes_no_pipelines: text, cause?: Cause, trouble?: text})",
       "A cluster worker. `unhealthy` means that the worker is unresponsive. `takes_no_pipelines` is the reason why "
       "the worker is unschedulable, "
       "or empty."},
      {"GroupRoute",
       R"({group_id: text, group_name: text, route_type: "inter-pipeline", source_pipeline: text, source_worker: text, target_pipeline: text, target_worker: text, event_types: [text], transport: "direct" | "nats" | "mqtt", topic?: text, status: "connecting" | "up" | "down", lag_rows?: int, rows_delivered?: int, error?: text})",
       "The routes from one pipeline of a group to another. `lag_rows` counts the rows that the receiver has not "
       "acknowledged, and `rows_delivered` those acknowledged since the sender started."},
      {"Group",
       R"({id: text, name: text, status: "deploying" | "running" | "partially_running" | "failed", pipeline_count: int, routes: [GroupRoute], placements: [{pipeline_name: text, worker_id: text, worker_address: text, pipeline_id: text, status: "Deploying" | "Running" | "Failed" | "Stopped", error?: text}], sources: any})",
       "Pipelines that were deployed together. Each is also available as an ordinary pipeline under its "
       "`pipeline_id`."},
      {"Migration",
       R"({id: text, pipeline_name: text, pipeline_id: text, group_id: text, source_worker: text, target_worker: text, status: text, reason: "failover" | "drain" | "rebalance" | "manual", elapsed_ms: int})",
       "The migration of a pipeline between workers. `status` is restoring, switching, completed, or `failed: ` "
       "followed by the reason."},
      {"Connector", "{name: text, connector_type: text, params?: any, description?: text}",
       "A connector declaration shared by pipeline groups. All values in `params` are strings."},
      {"Model",
       "{name: text, s3_key: text, format: text, inputs: [text], outputs: [text], size_bytes: int, uploaded_at: time, "
       "description: text, data_base64?: text}",
       "A model file for `.score` in a cluster. Programs refer to it by `s3_key`."},
      {"SourceBackfill",
       R"({state: "none" | "waiting" | "reading" | "ready" | "complete" | "failed", id: text, streams: [text], )"
       "events: int, bad_records: int, notes: [text], reached?: time, missing_until?: time, failure?: text}"},
      {"StreamChange",
       R"({stream: text, state: "unchanged" | "goes_on" | "begins_anew" | "new" | "gone", reasons: [text]})",
       "The effect of another version on a stream's state: `goes_on` preserves it, and `begins_anew` resets it for "
       "the `reasons`. Beside these `changes`, `state_lost` names the reset streams and the removed streams that had "
       "state. `uncertainty` is present if both are only an estimate, and states why."},
      {"GlobalPipeline",
       "{id: text, name: text, status: text, vpl_source: text, created_at: time, updated_at: time, "
       "changes?: [StreamChange], state_lost?: [text], uncertainty?: text}",
       "A pipeline that runs for all tenants. `status` is `running`, or `error: ` followed by the reason why it failed "
       "for a tenant."},
      {"PlaygroundDiagnostic",
       "{severity: text, message: text, hint?: text, code: text, start_line: int, start_col: int, end_line: int, "
       "end_col: int}",
       "An error or warning in a program, with its source range."},
      {"TrialEvent",
       "{position: int, timestamp: time, event_type: text, fits: bool, step?: int, fields: any, types?: any}",
       "An event as seen by a rule. `fits` indicates that the event matches the query. `step` is the zero-based index "
       "of the step that matched it. `types` maps fields in nanoseconds to `time` or `duration`."},
      {"Reason", "{condition: text, found?: text, left?: any, right?: any}",
       "A condition or bound that was not met, with the actual values."},
      {"RefusedEvent", "{event: TrialEvent, step: int, reasons: [Reason]}", "An event that a pattern step rejected."},
      {"StoppedEvents", "{stream: text, operator: text, events: int, example?: TrialEvent, reasons: [Reason]}",
       "Events that an operator filtered out. `reasons` applies to `example`, the nearest miss."},
      {"WhyNot",
       "{rule: text, hash?: text, where?: text, around?: time, span_ms?: int, pattern?: text, steps: [text], "
       "events: any, types_not_read: [text], unknown_names: [text], stops: [StoppedEvents], went_into: any, "
       "came_out?: int, matches_seen: int, matches: [{id: text, timestamp: time, positions: [int], came_out: bool, "
       "stopped_by?: StoppedEvents}], runs_seen: int, runs: [{reached: text, "
       R"(end: "completed" | "expired" | "cancelled" | "broken" | "replaced" | "superseded" | "evicted" | "open" | )"
       R"("invalid_time_limit", )"
       "ended_by?: TrialEvent, deadline?: time, waited_for: [text], events: [TrialEvent], events_left_out?: int, "
       "refused: int, refusals: [RefusedEvent]}], other_runs: any, not_opened: [RefusedEvent], not_opened_count: int, "
       "nearest_miss?: {steps_matched: int, summary: text, event?: TrialEvent, reasons: [Reason]}, changes_tried: int, "
       R"(changes: [{kind: "bound" | "condition" | "count" | "negation" | "policy" | "filter" | "operator", )"
       "change: text, timestamp: time, positions: [int], removed_events?: {positions: [int], negation: text, "
       "examples: [TrialEvent]}}], notes: [text]}",
       "The output of `varpulis whynot --json`. `runs` lists the closest partial matches. Each entry of `changes` "
       "would produce a match on its "
       "own; with `removed_events`, it removes all of these input events and leaves the rule unchanged. `events`, "
       "`went_into` and `other_runs` map names to counts."},
      {"BacktestPeriod", "{from: time, to: time, events: int, incidents: int}",
       "The training set or test set of a backtest."},
      {"BacktestScore",
       "{alerts: int, hits: int, false_alerts: int, incidents: int, found: int, precision?: number, recall?: number, "
       "f1?: number, time_to_alert_s?: number}",
       "The score in one period. Ratios range from 0 to 1, and are null if their denominator is zero."},
      {"BacktestCombination", "{values: any, earlier: BacktestScore, later: BacktestScore}",
       "The values of the varied constants by name, and their scores on the training set and the test set."},
      {"DifferingAlert",
       "{event_type: text, timestamp: time, fields?: any, types?: FieldTypes, message?: text, severity?: text, "
       "sinks?: [SinkRow], partial?: bool, "
       "before?: {event_type: text, timestamp: time, fields?: any, types?: FieldTypes, message?: text, severity?: "
       "text, "
       "sinks?: [SinkRow]}, "
       R"(values?: [{name: text, old?: any, new?: any, type?: "time" | "duration"}], )"
       "cause: {changes: [{declaration: text, file: text, line: int, old: text, new: text}], proved: bool, "
       "conditions: [{condition: text, found: text}], text?: text}, "
       "timeline: [{position?: int, event_type: text, timestamp: time, step?: text, fields: any, types?: FieldTypes}], "
       "events_left_out?: int}",
       "An output, `.alert` message or set of sink rows that differs between two versions of a program. `changes` "
       "lists the program changes that "
       "cause the difference; if `proved` is false, only some of them may be responsible. `conditions` lists the "
       "conditions that failed in the "
       "version without the result. `partial` means that only the listed effects of the row were gained or lost."},
      {"SinkRow", "{connector: text, topic?: text, event_type: text, fields: any, types?: FieldTypes}",
       "A row that `.to` or `.alert` would send. The `connector` of a webhook is its host."},
      {"PlaygroundExample", "{id: text, name: text, description: text, category: text, vpl?: text, events?: text}",
       "An example program."},
      {"Event", "{event_type: text, fields?: any, timestamp?: any, id?: any}",
       "An input event. Its fields are in `fields` or at the top level. An event with both `fields` and `id` is "
       "deduplicated by `id`."},
      {"Move",
       R"({id: text, pipeline_id: text, name: text, tenant_id: text, state: "leaving" | "called_off" | "moved" | "confirmed" | "released" | "arriving" | "arrived", under_way: bool, generation: int, created_at: time, to?: text, bytes?: int, pause_ms?: int, error?: text, notes: [text]})",
       "An outgoing or incoming pipeline move. At `moved`, the target owns the pipeline; at `confirmed`, the target "
       "runs it; at `released`, the "
       "source has deleted its copy. `pause_ms` is how long events were delayed."},
      {"Restore",
       R"({id: text, state: "receiving" | "planned" | "restoring" | "restored" | "failed", created_at?: time, release?: text, tenants: [{id: text, name: text}], pipelines: [{id: text, name: text, tenant_id: text, replaces: bool, status?: text}], notes: [text], error?: text})",
       "The plan and progress of a restore. `created_at` and `release` describe the backup."},
      {"OutputEvent", "{event_type: text, timestamp: time, fields: any}",
       "A result. Its fields appear both in `fields` and at the top level."},
      {"FieldTypes", R"({*: "time" | "duration"})",
       "The fields that hold a time or a duration, or an array of these, by name. Their values are integers: "
       "nanoseconds since 1970, or the length in nanoseconds. Omitted if there are no such fields."},
      {"SandboxResult", "{event_type: text, timestamp: time, fields: any, types?: FieldTypes, _types?: FieldTypes}",
       "A result. Its fields appear both in `fields` and at the top level. `_types` replaces `types` if a field has "
       "that name."},
      {"PreviewAlert",
       "{rule: text, timestamp: time, severity: AlertSeverity, key?: text, message?: text, fields?: any, "
       "types?: FieldTypes, event_count: int}",
       "An alert that a deployed pipeline would store. The members are those of StoredAlert."},
      {"Checkpoint", "{version?: int, state: text}",
       "A snapshot of a pipeline's state, which can be restored later or into another pipeline."},
      {"Sums",
       "{events: int, results: int, open_matches: int, waiting_events: int, waiting_rows: int, refused_rows: int, "
       "bad_records: int, dead_letters: int}",
       "Totals since startup and current queue sizes. `waiting_events` counts unread events, `waiting_rows` rows "
       "buffered for sinks, "
       "`refused_rows` permanently rejected rows, and `bad_records` records that could not be parsed. `dead_letters` "
       "counts the rejected rows and "
       "bad records, including those of earlier runs, that have not been replayed or deleted."},
      {"Alert", "{stream: text, timestamp: time, message: text, severity?: text, fields?: any, types?: FieldTypes}",
       "An `.alert` message, with the fields of the related result if they are known."},
      {"StoredAlert",
       R"({id: text, pipeline_id: text, pipeline: text, version: int, rule: text, timestamp: time, stored_at: time, severity: AlertSeverity, key?: text, message?: text, fields?: any, types?: FieldTypes, event_count: int, backfill?: bool, state: AlertState, silenced: bool, group: text, acknowledged?: AlertAction, resolved?: AlertAction})",
       "An `.alert` message, or a match that produced output. `version` is the pipeline version and `key` the "
       "partition key. `severity` comes "
       "from the `.alert` argument, or else from the row's `severity` field (default: medium). `fields` comes from the "
       "first result or the event."},
      {"AlertSeverity", R"("critical" | "high" | "medium" | "low" | "info")", "The severity of an alert."},
      {"AlertState", R"("open" | "acknowledged" | "resolved")", "The lifecycle of an alert, which only moves forward."},
      {"AlertAction", "{by: text, at: time, comment?: text}",
       "An acknowledgment or resolution. `by` is a user, the name of a key, `rule` or `timeout`."},
      {"AlertRule",
       R"({pipeline_id: text, pipeline: text, rule: text, count: int, open: int, acknowledged: int, resolved: int, state: AlertState, severity: AlertSeverity})",
       "The stored alerts of one rule. `state` is the least advanced among them, and `severity` the highest among the "
       "unresolved ones."},
      {"AlertGroup",
       R"({id: text, key: text, pipeline_id: text, pipeline: text, rule: text, count: int, open: int, acknowledged: int, resolved: int, state: AlertState, severity: AlertSeverity, first: time, last: time, silenced: bool, latest: StoredAlert})",
       "The stored alerts of one rule and key, summarized as in AlertRule. `first` and `last` are the event times of "
       "the first and last one. `silenced` means that an active silence matches."},
      {"Silence",
       "{id: text, rule: text, key?: text, pipeline_id?: text, comment?: text, created_by: text, created_at: time, "
       "expires_at: time, pending_workers?: int}",
       "A period in which alerts are not sent. On creation, `pending_workers` counts the workers that have not "
       "confirmed it."},
      {"PlainEvent", "{event_type: text, timestamp: time, fields: any, types?: FieldTypes}", "An event or a result."},
      {"HealthLevel", R"("inactive" | "ok" | "unknown" | "warning" | "critical")",
       "The level of the worst issue. Without issues it is `ok`, or `inactive` if nothing is supposed to run."},
      {"HealthIssue",
       "{level: HealthLevel, message: text, cause: Cause, tenant_id: text, pipeline_id?: text, pipeline?: text, "
       "stream?: text, counter?: text, event_type?: text, count?: int, total?: int, since?: time, "
       "streams?: [text], delay_ms?: int, watermark?: text, event_types?: [text], split?: text, blocking_seconds?: "
       "int, wait_expired?: bool, key?: text, ahead_ms?: int, used_bytes?: int, growth_bytes_per_minute?: int}",
       "One reason why a pipeline or tenant is not healthy. Lists contain the 50 worst issues; `issue_count` counts "
       "all. For `out_of_order`, `watermark` is a duration that covers the longest delay, `delay_ms`. `streams` and "
       "`event_types` have at most six names. For `clock_ahead`, `key` and `ahead_ms` describe the event that was "
       "furthest ahead. For `memory_near_limit`, `used_bytes` counts toward the limit, and "
       "`growth_bytes_per_minute` describes `stream`, the largest one."},
      {"RuleCoverage",
       R"({rules: int, applicable: int, gaps: [{reason: "log_source" | "tested_fields" | "grouping_fields", rules: int, )"
       "missing: [{name: text, rules: int}], missing_count: int}], unused_mappings: [text], summary: [text]}",
       "How many Sigma rules could apply to the events so far, and why the others could not. `missing` lists the 100 "
       "log sources or fields that the most rules lack."},
      {"ProgramOverview",
       R"({id: text, name: text, health: "failed" | "late" | "starting" | "silent" | "fine" | "paused" | "stopped", status: text, cause?: Cause, level: HealthLevel, issues: [HealthIssue], issue_count: int, sums: Sums, numbers_of?: time, event_time?: time, )"
       "held_back?: {stream: text, by: text, time?: time}, worker_id?: text, survives?: text, alerts: [Alert], "
       "results: [any], coverage?: RuleCoverage}",
       "The status and metrics of a pipeline. `numbers_of` is when the metrics were collected, which lags while the "
       "pipeline is busy. "
       "`event_time` is the event time reached. `held_back` identifies the stream that lags most and the input that "
       "blocks it. Alerts and results "
       "are listed newest first."},
      {"StreamNumbers",
       "{name: text, rows_in: int, rows_out: int, outputs: int, counters: any, taps?: any, state_keys: int, "
       "state_rows: int, state_bytes: int, state_most_rows?: int, peak_state_bytes?: int, "
       "stream_time?: time, held_back_by?: text, "
       "forecasts?: any, operators: [{operator: text, rows_in: int, rows_out: int, state_keys: int, state_rows: int, "
       "state_bytes: int, state_most_rows?: int}]}",
       "The row counts and state size of a stream. `counters` and `taps` map names to numbers."},
      {"SourceState",
       R"({connector: text, state: "open" | "connected" | "waiting", since?: time, messages: int, waiting: int, last_message?: time, )"
       "splits?: [SplitState], split_count?: int, waits_expired?: int, overflows?: int, out_of_order?: int, unread?: "
       "int, outliers?: int}",
       "The status of a source. `waiting` means that the endpoint is not responding; `open` means that the connector "
       "has no connection to monitor. `splits` lists at most 100 of `split_count`. `out_of_order` counts the events "
       "that missed a deadline, and `unread` the events of a source that no stream reads. Optional counts are omitted "
       "if they are 0."},
      {"SplitState",
       R"({name: text, state: "caught_up" | "behind" | "unreachable" | "closed", queued: int, event_time?: time, )"
       "lag?: int, blocking_seconds?: int, wait_expired?: bool}",
       "A partition, shard, table or file; without a name, the whole source. `event_time` is that of its last "
       "processed event. `lag` counts its unread messages on the server, and `queued` its events that wait in the "
       "merge. `blocking_seconds` is how long other splits have waited for it."},
      {"SinkState",
       R"({connector: text, state: "open" | "waiting", trouble?: text, rows_sent: int, rows_waiting: int, rows_refused: int, retries: int, oldest_row_age_ms: int})",
       "The status of a sink. `waiting` means that the endpoint is not currently accepting rows. `oldest_row_age_ms` "
       "is the age of the oldest undelivered row, or 0."},
      {"TopologyNode",
       R"({id: int, name: text, node_type: "Source" | "Stream" | "Join" | "Merge" | "Timer" | "Sink", operation_count: int, operation_summary: text, metrics: {events_received: int, events_emitted: int, events_filtered: int, processing_time_ns: int}})",
       "An event type, stream or sink. Only streams have metrics."},
      {"TopologyEdge",
       R"({from: int, to: int, edge_type: "EventType" | "StreamOutput" | "MergeInput" | "Route", label: text})",
       "An input of a stream, or a link to or from a route, as a pair of node ids."},
      {"DeadLetter",
       R"({id: text, timestamp?: time, kind: "refused" | "unreadable", connector: text, from?: any, line?: int, offset?: int, error: text, event?: any, record?: text, record_base64?: text, truncated?: bool, record_bytes?: int})",
       "A record that could not be parsed, or a row that a sink rejected permanently. `from` is the origin of the "
       "message, such as its topic, "
       "partition and offset. `event` holds the record if it is a JSON object. Long records are shortened and marked "
       "`truncated`."},
      {"User",
       "{id: text, username: text, display_name: text, email: text, role: text, org_id: text, disabled: bool, "
       "created_at: time}",
       "A user account. `role` is viewer, operator or admin. `org_id` is the tenant id."},
      {"Quota",
       "{max_pipelines: int, max_events_per_second: int, max_streams_per_pipeline: int, max_events_per_month: int}",
       "The resource limits of a tenant. 0 means unlimited."},
      {"QuotaChange",
       "{max_pipelines?: count, max_events_per_second?: count, max_streams_per_pipeline?: count, "
       "max_events_per_month?: count}",
       "The limits to update. Omitted limits are unchanged."},
      {"Tenant",
       "{id: text, name: text, api_key: text, quota: Quota, tier: text, status: text, usage?: any, pipeline_count?: "
       "int}",
       "A tenant. The full `api_key` is returned only on creation."},
      {"Organisation",
       "{id: text, name: text, tier: text, status: text, trial_expires_at?: time, pipeline_limit: int, "
       "events_per_second_limit: int, monthly_event_limit: int, created_at: time, api_key?: text, "
       "pending_workers?: int, pending_worker_ids?: [text]}",
       "The administrative view of a tenant. `api_key` is returned only on creation. A change that disables the tenant "
       "returns the pending workers as in Revocation."},
      {"Revocation", "{deleted: bool, pending_workers?: int, pending_worker_ids?: [text]}",
       "An API key or a tenant was deleted. In a cluster, `pending_workers` counts the workers that have not confirmed "
       "the change and may still accept the keys. `pending_worker_ids` lists them."},
      {"TenantUsage",
       "{tenant_id: text, name: text, tier: text, events_this_month: int, monthly_event_limit: int, active_pipelines: "
       "int}",
       "The resource usage of a tenant."},
      {"ApiKey",
       "{id: text, name: text, key_prefix: text, scopes: text, created_at: time, expires_at?: time, revoked_at?: time, "
       "api_key?: text}",
       "An API key. The full key, `api_key`, is returned only on creation."},
      {"Member", "{id: text, user_id: text, username: text, email: text, role: text, disabled: bool, created_at: time}",
       "A user who belongs to a tenant."},
      {"AuditEntry",
       "{timestamp: time, actor: text, action: text, target: text, outcome: text, tenant?: text, detail?: text, ip?: "
       "text, key_id?: text, request_id?: text}",
       "An audit log entry. `outcome` is success, failure or denied."},
      {"Pagination", "{total: int, limit: int, offset: int, has_more: bool}", "The position of a page within a list."},
      {"Diagnostic", "{code: text, severity: text, message: text, line?: int, column?: int}",
       "An error or warning in a program, with its location. Additional fields may be present."},
      {"Error", "{error: text, code: text, hint?: text, request_id?: text}",
       "An error response, with a human-readable `error` and a machine-readable `code`."},
  };
  return shapes;
}

}  // namespace varpulis::server
