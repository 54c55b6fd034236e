#pragma once
// What the semantic analysis hands to the planner: streams with bound operators, variables, and what the program declares.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::sema {

/// One source of a stream: rows of an event type or of another stream that pass `filter`.
struct BoundInput {
  std::string type;
  SourceSpan at;
  catalog::ExpressionPtr filter;  // null: everything
  catalog::Conjuncts conjuncts = {};  // of the filter, where explanations are asked for
};

/// `timer(period, initial_delay: d)`.
struct BoundTimer {
  std::int64_t period = 0, delay = 0;  // ns; the first tick comes after the delay
  std::string version = {};            // a timer whose saved state has another one starts again
};

struct BoundStream {
  std::string name;
  SourceSpan at;
  std::vector<BoundInput>
      inputs;  // one for a plain source; several for merge. Several may name one type; a row enters once.
  bool is_merge = false;
  std::string version;               // of its definition: RuleHashes::version_of()
  std::string part_of;               // the stream that it prepares rows for; empty: it is a stream of the program
  std::optional<BoundTimer> timer;  // its input is `Timer_<name>`
  std::optional<std::size_t> table;  // of a `table`: its index in BoundProgram::tables. Its last operator stores it
  std::vector<catalog::BoundOperator> operators;
  catalog::PatternPtr pattern;  // that one of the operators looks for; null: none does
  bool outputs_final = false;  // .process or .to without .emit: the final rows leave the engine
  std::set<std::string>
      routes;  // types under which rows may also be routed: `emit T(...)`, `.emit as T`; cycles left out
  std::set<std::pair<std::string, std::string>>
      routes_left_out;  // (type in `routes`, stream that reads it and yet gets none)
};

/// A `table`. Unless it is a file that no stream reads as its source, a stream of the same name stores it.
struct BoundTable {
  std::string name;
  std::shared_ptr<const table::Table> file = nullptr;  // null: its rows come from a stream
};

/// A file that a table or an `.enrich` names.
struct NamedFile {
  std::string path;  // as written
  SourceSpan at;
  std::shared_ptr<const std::string> content = nullptr;  // of a table, if it was read
};

/// `@time(field: ts, format: "%d/%m/%Y %H:%M", zone: "Europe/Copenhagen")`; what is not given is empty.
struct DeclaredTime {
  std::string field;  // or a path, or two with a comma between
  std::string format;
  std::string zone;
};

struct DeclaredEvent {
  std::string name;
  std::vector<std::pair<std::string, std::string>> fields;  // name, type as written
  std::optional<DeclaredTime> time;
};

/// A sink named by `.to(connector, ...)` or `.alert(to: connector)`, with the parameters of the connector's declaration and of the call (which override them).
struct BoundSink {
  std::string connector;  // declared name
  std::string type;       // connector type: "file", "console", "mqtt" ...
  std::vector<std::pair<std::string, data::Value>> parameters;
  SourceSpan at;
  bool for_alerts = false;  // rows of `.alert`, which also says each of them as a line
};

/// What `Event.from(connector, ...)` asks for, with the parameters of the connector's declaration and of the call (which override them).
struct BoundSource {
  std::string event;      // type of messages that name none
  std::string connector;  // declared name
  std::string type;       // connector type
  std::vector<std::pair<std::string, data::Value>> parameters;
  SourceSpan at;
  bool is_changelog = false;  // a Kafka topic that fills tables: it is read from its beginning, with its tombstones
  std::int64_t tables = 0;    // of a changelog: a hash of their definitions; with another one, it is read again
};

/// `context name (cores: [..])`.
struct BoundContext {
  std::string name;
  std::vector<std::int64_t> cores;  // that its thread may run on; empty: any
};

/// The settings of `config input { ... }`, which apply to all input of a program. Durations are in ns.
struct InputSettings {
  std::optional<std::int64_t> idle_timeout;
  std::optional<std::int64_t> max_ahead;
  std::int64_t max_delay = 0;
  bool trust_clocks = false;
  bool sigma_layouts = false;  // see codec::DecodeOptions::detects_layouts
};

/// An event type that SQL reads, directly or through streams.
struct SqlTable {
  std::string type;
  bool any_case = false;          // events may spell the type in any ASCII case
  std::string time_column = {};   // may be marked (data/any_case.h); empty: no query names one
  std::string time_format = {};   // as in `@time(format:)`; empty: any
  bool is_time_optional = false;  // input without the time column is processed in arrival order
  bool needs_row_time = false;    // a stream uses the time of its rows without naming a column, as `$rowtime` does
};

/// What the SQL of a program requires of the input.
struct SqlInput {
  std::vector<SqlTable> tables;
  bool needs_time_order = false;  // some query names a time column
  /// Why the program has results only when its input ends, as in "a final ORDER BY in Query"; empty: it does not.
  std::string finite_construct;
  std::string finite_hint;  // how to avoid the construct
};

/// The fields that a program treats as durations, by the event type or stream that it reads them from.
using DurationFields = std::map<std::string, std::set<std::string>>;

struct BoundProgram {
  std::vector<BoundStream> streams;  // in declaration order; acyclic
  catalog::Globals globals;          // with their initial values
  std::vector<DeclaredEvent> events;
  DurationFields duration_fields;
  std::vector<BoundSource> sources;
  std::vector<BoundSink> sinks;
  std::vector<std::shared_ptr<const catalog::BoundLookup>> lookups;  // of `.enrich`
  std::vector<BoundTable> tables;                                    // in declaration order
  std::vector<NamedFile> files;
  std::vector<BoundContext> contexts;  // by name
  bool reads_sigma_events = false;     // `config input { sigma_events: true }`
  InputSettings input;
  SqlInput sql;
  /// For the planner, which puts them where rows of earlier operators would be out of order.
  catalog::OperatorSpecPtr reorder_by_timestamp, reorder_by_due_time;
};

}  // namespace varpulis::sema
