#include "sema/code_texts.h"

namespace varpulis::sema {
namespace {

constexpr CodeDescription texts[] = {
    {"W001", "`.aggregate` without `.window`",
     "Without a window, each event is aggregated separately, so count() is always 1. Add `.window(...)` before "
     "`.aggregate`.",
     "stream S = T .aggregate(n: count()) .emit(n: n)", "stream S = T .window(10) .aggregate(n: count()) .emit(n: n)"},
    {"W002", "`.partition_by` after `.window`",
     "All keys share one window, and only its results are grouped. Move `.partition_by` before `.window` to use a "
     "separate window per key.",
     "stream S = T .window(10) .partition_by(zone) .aggregate(n: count()) .emit(n: n)",
     "stream S = T .partition_by(zone) .window(10) .aggregate(n: count()) .emit(n: n)"},
    {"W032", "`.enrich` without fields",
     "A lookup is performed for each event, but its result is unused. List the fields to copy in `fields`.",
     "connector Crm = http(url: \"http://crm\")\nstream S = T .enrich(Crm, key: id) .emit()",
     "connector Crm = http(url: \"http://crm\")\nstream S = T .enrich(Crm, key: id, fields: [name]) .emit()"},
    {"W034", "unknown field of an alias",
     "The declaration of the aliased event or struct has no such field, so the expression has no value unless events "
     "carry undeclared fields.\n"
     "Correct the name, or declare the field.",
     "event Order:\n    id: int\n    amount: float\nstream S = Order as o .emit(id: o.ident)",
     "event Order:\n    id: int\n    amount: float\nstream S = Order as o .emit(id: o.id)"},
    {"W035", "unknown name",
     "No field, alias or variable has this name here, so a condition on it is never true. Correct the name, or declare "
     "the field.",
     "event Transfer:\n    amount: float\nstream Large = Transfer .where(ammount > 1000) .emit()",
     "event Transfer:\n    amount: float\nstream Large = Transfer .where(amount > 1000) .emit()"},
    {"W060", "condition is arithmetic",
     "The condition evaluates to a number or string, which is never true. Add a comparison to make it a boolean.",
     "event T:\n    x: int\nstream S = T .where(x + 1) .emit()",
     "event T:\n    x: int\nstream S = T .where(x + 1 > 5) .emit()"},
    {"W061", "condition is not a boolean",
     "The field is not declared as bool, so the condition is never true. Compare the field with a value.",
     "event T:\n    x: int\nstream S = T .where(x) .emit()",
     "event T:\n    x: int\nstream S = T .where(x > 0) .emit()"},
    {"W080", "unknown or misplaced connector parameter",
     "The connector type has no such parameter, or does not allow it here, so the parameter is ignored. Correct, move "
     "or remove it.",
     "connector Bus = mqtt(url: \"tcp://broker\", topik: \"a\")\nstream S = T .emit() .to(Bus)",
     "connector Bus = mqtt(url: \"tcp://broker\", topic: \"a\")\nstream S = T .emit() .to(Bus)"},
    {"W081", "connector parameter has the wrong type",
     "The value has the wrong type, so the connector may misinterpret it. Use the type named in the message.",
     "connector Bus = mqtt(url: \"tcp://broker\", qos: \"one\")\nstream S = T .emit() .to(Bus)",
     "connector Bus = mqtt(url: \"tcp://broker\", qos: 1)\nstream S = T .emit() .to(Bus)"},
    {"W088", "unknown property in a profile",
     "The connector type has no parameter with this name, so the property is ignored. Correct or remove it in the "
     "credentials file.",
     "", ""},
    {"W100", "cyclic route omitted",
     "Events that a function emits as T are also routed to streams that read T. One such route would lead back to the "
     "emitting stream and\n"
     "is omitted; other routes are unaffected. Emit a different event type to avoid the cycle.",
     "fn again(x: int):\n    emit Echo(x: x)\nstream First = Echo .where(x > 1)\nstream Second = First "
     ".process(again(x))",
     "fn again(x: int):\n    emit Echoed(x: x)\nstream First = Echo .where(x > 1)\nstream Second = First "
     ".process(again(x))"},
    {"W101", "assignment sets a local variable",
     "Inside a function, `:=` always assigns a local variable. The top-level variable with the same name is unchanged, "
     "because events never\n"
     "modify globals. Declare the local variable with `var`, or use another name.",
     "var total = 0\nfn add(x: int) -> int:\n    total := total + x\n    return total\nstream S = T .emit(y: add(x))",
     "var total = 0\nfn add(x: int) -> int:\n    var sum = total + x\n    return sum\nstream S = T .emit(y: add(x))"},
    {"W102", "operator counts across all keys",
     "`.limit`, `.distinct` and `.first` ignore `.partition_by`. Use `per: key` to count for each key.\n"
     "For the largest results of each window, write `.aggregate(...) .top(3, by: n desc)`.",
     "stream S = T .partition_by(zone) .limit(3) .emit()", "stream S = T .limit(3, per: zone) .emit()"},
    {"W103", "unreachable operator",
     "An earlier operator drops every event, so this operator never runs. Correct or remove the earlier operator.",
     "stream S = T .limit(0) .emit()", "stream S = T .limit(10) .emit()"},
    {"W104", "expression is never true or never has a value",
     "Values of different types are never equal and cannot be ordered or added. Convert one operand to the type of the "
     "other.\n"
     "Integers and floats are compatible: 1 equals 1.0.",
     "event T:\n    x: int\nstream S = T .where(x == \"5\") .emit()",
     "event T:\n    x: int\nstream S = T .where(x == 5) .emit()"},
    {"W105", "unknown field in `.emit`",
     "If all arguments of `.emit` are bare names or strings, a name that is not a field is emitted as a literal "
     "string.\n"
     "Correct the name, or quote it if you meant a string.",
     "event T:\n    zone: str\nstream S = T .emit(zone: zne)",
     "event T:\n    zone: str\nstream S = T .emit(zone: zone)"},
    {"W106", "pattern without a timeout",
     "Partial matches are retained until they complete, which may never happen. Add `.within(...)` to bound memory "
     "use.\n"
     "`.step_within` is not sufficient: it restricts which events match a step, but does not expire partial matches.",
     "stream S = A as a -> B as b .emit(x: a.x)", "stream S = A as a -> B as b .within(5m) .emit(x: a.x)"},
    {"W107", "absence checked across all keys",
     "Without a partition key, any event of the negated type cancels the match, regardless of its device or user. Add "
     "a partition key,\n"
     "or a condition that refers to an earlier step, such as `NOT Stop where unit == s.unit`.",
     "pattern Silent = SEQ(Start as s, NOT Stop) within 5m\nstream S = Silent .emit(x: s.x)",
     "pattern Silent = SEQ(Start as s, NOT Stop) within 5m partition by unit\nstream S = Silent .emit(x: s.x)"},
    {"W108", "setting specified more than once",
     "The setting is repeated, and only the last occurrence applies. Remove the others.",
     "stream S = A as a -> B as b .within(5m) .within(10m) .emit(x: a.x)",
     "stream S = A as a -> B as b .within(10m) .emit(x: a.x)"},
    {"W109", "filter between steps",
     "After the first `->`, `.where` filters completed matches. To filter the events of a step, write `where` on the "
     "step.",
     "stream S = A as a -> B as b .where(b.x > 1) -> C as c .within(5m) .emit(x: a.x)",
     "stream S = A as a -> B where x > 1 as b -> C as c .within(5m) .emit(x: a.x)"},
    {"W110", "setting has no effect",
     "The setting controls pattern matching, but the stream has no pattern, or one that the setting does not affect.\n"
     "Remove the setting, or change the stream to a pattern to which it applies.",
     "stream S = T .strict() .emit()", "stream S = T as a -> T as b .within(5m) .strict() .emit(x: a.x)"},
    {"W111", "join without `.on`",
     "A join without `.on` uses the field `symbol` as its key, which is rarely intended. Specify the key with `.on`.",
     "stream S = join(A, B) .window(1m) .emit(x: A.x)",
     "stream S = join(A, B) .on(A.id == B.id) .window(1m) .emit(x: A.x)"},
    {"W112", "`let` variable reassigned",
     "A variable declared with `let` is expected not to change, but is reassigned. Declare it with `var`.",
     "fn f(x: int) -> int:\n    let y = x\n    y := y + 1\n    return y\nstream S = T .emit(y: f(x))",
     "fn f(x: int) -> int:\n    var y = x\n    y := y + 1\n    return y\nstream S = T .emit(y: f(x))"},
    {"W113", "variable without a value",
     "The expression has no value when the program is loaded, for example because of a division by zero, so conditions "
     "on the variable are\n"
     "never true. Correct the expression.",
     "let rate = 1 / 0\nstream S = T .where(x > rate) .emit()",
     "let rate = 1 / 2\nstream S = T .where(x > rate) .emit()"},
    {"W114", "duplicate field",
     "A field is specified twice, and the later value replaces the earlier one. Rename or remove one.",
     "stream S = T .emit(x: a, x: b)", "stream S = T .emit(x: a, y: b)"},
    {"W120", "unknown log level",
     "The log level is unknown and is treated as info. Use error, warn, info, debug or trace.",
     "stream S = T .log(level: \"fatal\") .emit()", "stream S = T .log(level: \"error\") .emit()"},
    {"W121", "invalid webhook URL",
     "The webhook is not an HTTP URL, so alerts are printed but not sent. Use a URL that starts with http:// or "
     "https://.",
     "stream S = T .alert(webhook: \"desk\", message: \"{a} is high\") .emit()",
     "stream S = T .alert(webhook: \"http://desk.example/alerts\", message: \"{a} is high\") .emit()"},
    {"W130", "allowed lateness without a watermark",
     "An event is late if it is older than the watermark. Without `.watermark`, events are processed in arrival order "
     "and are never late.\n"
     "Add `.watermark`, or remove `.allowed_lateness`.",
     "stream S = T .allowed_lateness(10s) .emit()",
     "stream S = T .watermark(out_of_order: 5s) .allowed_lateness(10s) .emit()"},
    {"W131", "redundant `align` with a watermark",
     "With `.watermark`, time windows always start at multiples of their slide since the Unix epoch, regardless of "
     "arrival order.\n"
     "Remove `align`, which has no effect.",
     "stream S = T .watermark(out_of_order: 5s) .window(1m, align: true) .aggregate(n: count()) .emit(n: n)",
     "stream S = T .watermark(out_of_order: 5s) .window(1m) .aggregate(n: count()) .emit(n: n)"},
    {"W140", "join window setting has no effect",
     "A join buffers events for a duration and ignores all other arguments of `.window`. Specify only a duration.",
     "stream S = join(A, B) .on(A.id == B.id) .window(100) .emit(x: A.x)",
     "stream S = join(A, B) .on(A.id == B.id) .window(30s) .emit(x: A.x)"},
    {"W150", "state grows with every new key",
     "The operator, such as a count window or counter, retains state for each key indefinitely. This is harmless with "
     "few keys, such as\n"
     "devices or shops. Otherwise, use a time window, which releases a key when it closes. Reported by `check` only.",
     "stream S = T .partition_by(unit) .window(100) .aggregate(mean: avg(x)) .emit()",
     "stream S = T .partition_by(unit) .window(5m) .aggregate(mean: avg(x)) .emit()"},
    {"W151", "high-cardinality keys retained indefinitely",
     "The key appears to be unique per event, like a timestamp, float, UUID or request ID. State then grows with every "
     "event, and count\n"
     "windows never fill. Use a key with few distinct values, or a time window.",
     "stream S = T .partition_by(request_id) .window(100) .aggregate(mean: avg(x)) .emit()",
     "stream S = T .partition_by(request_id) .window(5m) .aggregate(mean: avg(x)) .emit()"},
    {"W152", "condition is always false",
     "The operands of `and` contradict each other, or one is always false, so no event passes the filter or matches "
     "the step.\n"
     "Correct the comparisons, or combine alternatives with `or`.",
     "stream S = A as a -> B where v > 10 and v < 5 as b .within(5m) .emit(x: a.x)",
     "stream S = A as a -> B where v > 5 and v < 10 as b .within(5m) .emit(x: a.x)"},
    {"W153", "unreachable step",
     "Negations are evaluated first, and one excludes every event that could match this step: a preceding NOT blocks "
     "the step, and `.not`\n"
     "cancels the match. Narrow the negation with `where`, or remove it.",
     "pattern P = SEQ(A as a, NOT B, B as b) within 5m\nstream S = P .emit(x: a.x)",
     "pattern P = SEQ(A as a, NOT B where v > 9, B as b) within 5m\nstream S = P .emit(x: a.x)"},
    {"W154", "exponential number of matches",
     "Every non-empty subset of the repeated step's events is a separate match, so n events produce 2^n - 1 matches. "
     "Enumeration stops after\n"
     "10,000 results per completion; the truncation is counted and flagged. Limit the repetition with `T{1,n}`, or use "
     "`.longest()`.",
     "stream S = A as a -> all B as b -> C as c .within(5m) .subsets() .emit(x: a.x)",
     "stream S = A as a -> all B as b -> C as c .within(5m) .emit(x: a.x, n: count(b))"},
    {"W160", "`.concurrent` has no effect",
     "Rows can be distributed across worker threads only if this stream and all connected streams are stateless, or "
     "partition all their\n"
     "state by the same input field. Run `varpulis explain` on the program to see what prevents parallel execution.",
     "", ""},
    {"W170", "declared field hides a top-level name",
     "A declared event field has the same name as a top-level variable and hides it. Rename one of them. A bare name "
     "resolves, in order, to:\n"
     "a local; a field that is declared or created by an earlier operator; a top-level const, let or var; any other "
     "field.",
     "const limit = 1000\nevent Order:\n    amount: float\n    limit: float\nstream Large = Order .where(amount > "
     "limit) .emit(amount: amount)",
     "const largest = 1000\nevent Order:\n    amount: float\n    limit: float\nstream Large = Order .where(amount > "
     "largest) .emit(amount: amount)"},
    {"W175", "program produces no output",
     "By default, a stream passes its events only to streams that read it. To produce output, add `.emit()`, "
     "`.to(Connector)`, `.print()`,\n"
     "`.log()` or `.alert()`.",
     "", ""},
    {"W176", "count of a condition",
     "`count(x)` counts the events in which x has a value, including false. Use `count_if(condition)` to count only "
     "events for which the\n"
     "condition is true.",
     "stream S = Request .window(1m) .aggregate(errors: count(status >= 500)) .emit()",
     "stream S = Request .window(1m) .aggregate(errors: count_if(status >= 500)) .emit()"},
    {"W177", "`.partition_by` specified twice",
     "Both keys apply: events share a partition only if all keys are equal. Write the equivalent `.partition_by(a, b)` "
     "instead.",
     "stream S = Check .partition_by(device) .partition_by(item) .window(1m) .aggregate(n: count()) .emit()",
     "stream S = Check .partition_by(device, item) .window(1m) .aggregate(n: count()) .emit()"},
    {"W193", "join without `.window`",
     "Without `.window`, `before` or `after`, a join buffers events for one minute, so events further apart are not "
     "joined.\n"
     "Set the duration explicitly with `.window(...)`.",
     "stream S = join(A, B) .on(A.id == B.id) .emit(x: A.x)",
     "stream S = join(A, B) .on(A.id == B.id) .window(1m) .emit(x: A.x)"},
    {"W203", "events skipped before an absence is detected",
     "Reported only by releases up to 0.4. An event for the next step now waits until an overdue absence has been "
     "detected.",
     "", ""},
    {"W208", "lookup setting has no effect",
     "A file lookup table is held in memory, so cache and timeout settings do not apply. Remove the setting.",
     "stream S = T .enrich(file(\"customers.csv\"), key: id, fields: [name], cache_ttl: 1m) .emit()",
     "stream S = T .enrich(file(\"customers.csv\"), key: id, fields: [name]) .emit()"},
    {"W220", "`.skip` has no effect",
     "`.skip` discards other partial matches after a match, even if a later `.where` filters that match out. This "
     "pattern has none to\n"
     "discard, so remove `.skip`. To restart a repeated step, add a step condition: an event that fails it starts the "
     "next match.",
     "stream S = all Sale as s .within(1h) .where(sum(s.n) > 10) .skip(past_last) .emit(total: sum(s.n))",
     "stream S = all Sale where not (sum(s.n) > 10) as s .within(1h) .each() .where(sum(s.n) > 10) .emit(total: "
     "sum(s.n))"},
    {"W221", "topic named after the stream",
     "Informational: a `kafka` connector without `topic` sends rows to the topic named after the stream, so renaming "
     "the stream changes\n"
     "the topic. Set `topic` to use a fixed name.",
     "connector Log = kafka(brokers: \"localhost:9092\")\nstream Large = Order .to(Log)",
     "connector Log = kafka(brokers: \"localhost:9092\")\nstream Large = Order .to(Log, topic: \"large-orders\", key: "
     "\"id\")"},
    {"W222", "braces in a plain string",
     "Expressions in braces are interpolated only in f-strings and in the message of `.alert`. Other strings are "
     "emitted unchanged.\n"
     "Add `f` before the opening quote.",
     "stream S = Reading .emit(text: \"{machine} is hot\")", "stream S = Reading .emit(text: f\"{machine} is hot\")"},
    {"W223", "escape in a path or a regular expression",
     "In an ordinary string, \\t is a tab, \\n a line feed and \\r a carriage return, so \"c:\\temp\" does not match "
     "that directory.\n"
     "A raw string, r\"...\", has no escapes. In an ordinary string, double each backslash.",
     R"(stream S = Process .where(path == "c:\temp\new.exe") .emit())",
     R"(stream S = Process .where(path == r"c:\temp\new.exe") .emit())"},
    {"W224", "several live sources without `.watermark`",
     "Backlogs are merged by event time, but sources that are caught up are read in arrival order, so an event can "
     "overtake\n"
     "an earlier one from another source. Add `.watermark` to the stream to process them in event-time order.",
     "connector Shop = kafka(brokers: \"localhost:9092\")\n"
     "stream Orders = Order.from(Shop, topic: \"orders\")\n"
     "stream Payments = Payment.from(Shop, topic: \"payments\")\n"
     "stream Paid = Orders as o -> Payments .partition_by(id) .within(2m) .emit(id: o.id)",
     "connector Shop = kafka(brokers: \"localhost:9092\")\n"
     "stream Orders = Order.from(Shop, topic: \"orders\")\n"
     "stream Payments = Payment.from(Shop, topic: \"payments\")\n"
     "stream Paid = Orders as o -> Payments .partition_by(id) .within(2m) .watermark(out_of_order: 2s) .emit(id: "
     "o.id)"},
    {"W225", "Kafka or Kinesis sink without a key",
     "By default the event type is the key. All rows of one type then share a partition or shard, and related rows of\n"
     "different types can be read out of order. Set `key` (Kafka) or `partition_key` (Kinesis) to the field that "
     "relates them.",
     "connector Log = kafka(brokers: \"localhost:9092\")\nstream Large = Order .to(Log, topic: \"large\")",
     "connector Log = kafka(brokers: \"localhost:9092\")\n"
     "stream Large = Order .to(Log, topic: \"large\", key: \"customer\")"},
    {"W226", "events wait for an earlier window",
     "Time windows, trends, as-of joins and streams with `.watermark` process rows in timestamp order. A window's "
     "result has the timestamp\n"
     "of its last event, so all later events wait until that window closes. With `.window(..., time: end)`, the "
     "result has the last\n"
     "instant of its window and delays no event.",
     "", ""},
    {"W227", "`.within` is shorter than the delay of an input",
     "`.within` counts from the timestamp of a row, but the next step can match only after that row has arrived. If "
     "the row is delayed by more\n"
     "than `.within`, no later step can follow it, and an absence is always reported. Add `time: end` to the window "
     "that delays the row,\n"
     "add `.watermark()` to match in timestamp order, or extend `.within` by the delay.",
     "", ""},
    {"W228", "watermark does not apply to a reader",
     "`.watermark` orders the input only for the windows, patterns and other order-dependent operators of its own "
     "stream. A stream without\n"
     "such an operator passes its rows on in arrival order. Add `.watermark` to the stream that reads them. Only SQL "
     "views inherit it.",
     "", ""},
    {"W229", "rows can wait without limit",
     "Count windows and sessions without `.aggregate`, and `.longest()` or `.subsets()` without `.within`, can hold a "
     "row for any time.\n"
     "Later operators do not wait for such a row, so it may miss its window, pattern or join. Add `.aggregate` to the "
     "window, or `.within`\n"
     "to the pattern.",
     "", ""},
    {code::condition_without_index, "a condition has no index",
     "Each event of the step is compared with every partial match, so ten times the event rate costs a hundred times "
     "the work. An index\n"
     "needs `.partition_by`, or an equality between an expression of the event and one of earlier steps. In a join, it "
     "needs an equality in\n"
     "`.on`. This is a note of `check`: the results are correct, and low rates need no change.",
     "stream Pair = Bid as a -> Bid where price + a.price > 100 as b .within(1m) .emit(item: b.item)",
     "stream Pair = Bid as a -> Bid where item == a.item and price + a.price > 100 as b .within(1m) .emit(item: "
     "b.item)"},
    {code::table_file, "a table may be incomplete",
     "The file of a table has lines that cannot be read, cells of the wrong type, or rows with a missing or duplicate "
     "key. The other\n"
     "rows are not affected. For a table from Kafka, the warning means that tombstones cannot be applied.",
     "", ""},
    {"W232", "a program reads its own results",
     "The topic of a `.to` matches a wildcard or pattern in a `.from` of the same connector. Each result returns as "
     "an\n"
     "input event, and may produce further results without end.",
     "connector Log = kafka(brokers: \"localhost:9092\", key: \"id\")\n"
     "stream Large = Order.from(Log, topic: \"^orders-\") .to(Log, topic: \"orders-large\")",
     "connector Log = kafka(brokers: \"localhost:9092\", key: \"id\")\n"
     "stream Large = Order.from(Log, topic: \"^orders-\") .to(Log, topic: \"large-orders\")"},
    {"W270", "misleading SQL",
     "The query is valid, but probably does not mean what it appears to. For example, CLASSIFIER() returns the names\n"
     "of unquoted pattern variables in upper case, so it never equals 'high'. The hint shows the form that works.",
     "", ""},
    {"W271", "a part of a SQL script is ignored",
     "The engine has no counterpart for this connector, option, hint or statement of Flink SQL. A table without a\n"
     "connector is read from the program's input, such as the files on the command line, or printed. A note needs no\n"
     "action; after a warning, the results can differ from those of Flink. See docs/guide/flink-sql.md.",
     "", ""},
};

}  // namespace

std::span<const CodeDescription> warning_texts() { return texts; }

}  // namespace varpulis::sema
