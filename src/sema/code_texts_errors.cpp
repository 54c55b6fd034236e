#include "sema/code_texts.h"

namespace varpulis::sema {
namespace {

constexpr CodeDescription texts[] = {
    {"E150", "feature not supported by this version",
     "The feature is valid VPL, but this version of the engine does not support it. Remove or replace it to run the "
     "program.\n"
     "`check` only warns, so that programs can target later versions; `run` and `simulate` reject the program.\n"
     "`simulate` accepts unsupported connectors because it does not open them.",
     "", ""},
    {"E151", "cyclic stream dependency",
     "A stream reads its own output, directly or indirectly, and would loop forever. Change the source of one stream "
     "in the reported cycle.\n"
     "`stream T = T.from(...)` is not a cycle: it reads events of type T from a connector.",
     "stream A = B .where(x > 1)\nstream B = A .where(x > 2) .emit()",
     "stream A = T .where(x > 1)\nstream B = A .where(x > 2) .emit()"},
    {"E152", "unknown stream operation",
     "No operator has this name. Use the name suggested in the hint, or see `varpulis list operators`.",
     "stream S = T .wehre(x > 1) .emit()", "stream S = T .where(x > 1) .emit()"},
    {"E153", "unknown method",
     "`x.name(a)` calls the built-in function `name` with x as its first argument, but no such function exists.\n"
     "See `varpulis list functions`. Call user-defined functions as `name(x, a)`.",
     "stream S = T .where(name.containz(\"x\")) .emit()", "stream S = T .where(name.contains(\"x\")) .emit()"},
    {"E154", "invalid operator argument",
     "An argument is missing, unexpected or invalid. Pass the arguments that the message and its hint describe.",
     "stream S = T .limit() .emit()", "stream S = T .limit(10) .emit()"},
    {"E155", "unknown name",
     "The name before the dot is not an alias, field or variable, or a variable initializer uses a variable that is "
     "not declared yet.\n"
     "Correct the name, or declare it before use.",
     "event Order:\n    id: int\nstream S = Order as order .emit(id: ordr.id)",
     "event Order:\n    id: int\nstream S = Order as order .emit(id: order.id)"},
    {"E156", "alias of a later step",
     "A step condition refers to a later step, which has not matched an event yet, so the condition can never be "
     "true.\n"
     "Move the condition to the later step.",
     "stream S = A where x == b.x as a -> B as b .within(5m) .emit(x: a.x)",
     "stream S = A as a -> B where x == a.x as b .within(5m) .emit(x: a.x)"},
    {"E157", "constant required",
     "The argument is not constant. Sizes, durations and modes are evaluated when the program is loaded and cannot "
     "depend on an event.\n"
     "Use literals, `let` and `const` variables, or expressions built from them. A `var` is not constant.",
     "stream S = T .limit(n) .emit()", "stream S = T .limit(100) .emit()"},
    {"E158", "alias used as a value",
     "A step alias refers to one or more events and cannot be used as a value. Use one of its fields, or an aggregate "
     "over it.",
     "stream S = A as a -> all B as b .within(5m) .emit(b: b)",
     "stream S = A as a -> all B as b .within(5m) .emit(x: a.x, n: count(b))"},
    {"E159", "invalid literal argument",
     "With these literal arguments, the function never returns a value, for example because a regular expression is "
     "malformed.\n"
     "Correct the argument.",
     "stream S = T .where(regex_match(name, \"(\")) .emit()",
     "stream S = T .where(regex_match(name, \"[(]\")) .emit()"},
    {"E160", "misplaced statement",
     "The statement is not allowed here. Move `break` and `continue` into a loop, and declarations to the top level of "
     "the program.",
     "fn f(x: int) -> int:\n    if x > 1:\n        break\n    return x\nstream S = T .emit(y: f(x))",
     "fn f(x: int) -> int:\n    for i in 0..x:\n        if i > 1:\n            break\n    return x\nstream S = T "
     ".emit(y: f(x))"},
    {"E161", "operator requires a pattern",
     "The operator processes pattern matches, but the stream has no pattern. Define one with `->`, `sequence(...)` or "
     "a named pattern.",
     "stream S = T .trend_aggregate(n: count_trends()) .emit(n: n)",
     "stream S = T as a -> all T as b .within(5m) .trend_aggregate(n: count_trends()) .emit(n: n)"},
    {"E162", "`.any` or `.all` without `.fork`",
     "`.any(k)` and `.all()` set how many branches of a `.fork` must produce a row. Put them directly after `.fork`.",
     "stream S = T .any(2) .emit()", "stream S = T .fork(a: .where(x > 1), b: .where(y > 1)) .any(2) .emit()"},
    {"E163", "unbounded negation",
     "`NOT X` requires X to be absent during an interval, but the start or end of that interval is missing. If the "
     "pattern ends with NOT,\n"
     "add a timeout with `within`. If it starts with NOT, specify how far to look back: `NOT X within 5m -> A`.",
     "pattern Silent = SEQ(Start as s, NOT Stop)\nstream S = Silent .emit(x: s.x)",
     "pattern Silent = SEQ(Start as s, NOT Stop) within 5m partition by unit\nstream S = Silent .emit(x: s.x)"},
    {"E164", "conflicting pattern settings",
     "The pattern uses two features that cannot be combined. Remove one of them. For example, `.selection(any)` "
     "selects every combination\n"
     "of events, while `.each()` and `.longest()` select one at a time.",
     "stream S = A as a -> all B as b .within(5m) .selection(any) .longest() .emit(x: a.x)",
     "stream S = A as a -> all B as b .within(5m) .selection(any) .emit(x: a.x)"},
    {"E165", "join without a key",
     "A join combines events with equal keys, but a source has no valid key. In `.on`, compare a field of each source "
     "with a field of another.",
     "event A:\n    id: int\nevent B:\n    id: int\nstream S = join(A, B) .window(1m) .emit(id: A.id)",
     "event A:\n    id: int\nevent B:\n    id: int\nstream S = join(A, B) .on(A.id == B.id) .window(1m) .emit(id: "
     "A.id)"},
    {"E166", "duplicate name",
     "A parameter, field, branch or variable is specified twice, so one value would be lost. Rename or remove one.",
     "stream S = T .log(level: \"info\", level: \"warn\") .emit()", "stream S = T .log(level: \"info\") .emit()"},
    {"E167", "nested aggregate",
     "Aggregate functions operate on individual events and cannot be nested. Compute the outer aggregate in a second "
     "stream.",
     "stream S = T .window(10) .aggregate(m: avg(stddev(x))) .emit(m: m)",
     "stream One = T .window(10) .aggregate(x: stddev(x))\nstream S = One .window(10) .aggregate(m: avg(x)) .emit(m: "
     "m)"},
    {"E168", "invalid base event",
     "`extends` refers to an undeclared event or forms a cycle. Specify another declared event; its fields are "
     "inherited and come first.",
     "event Base:\n    id: int\nevent Order extends Bass:\n    amount: float\nstream S = Order .emit()",
     "event Base:\n    id: int\nevent Order extends Base:\n    amount: float\nstream S = Order .emit()"},
    {"E169", "operator before `->`",
     "Operators that collect events are not allowed between pattern steps, and a join, merge, timer or named pattern "
     "cannot be a step.\n"
     "Move the operator or source to a separate stream and use that stream as a step.",
     "stream S = A as a .window(5) -> B as b .within(5m) .emit(x: a.x)",
     "stream Five = A .window(5) .aggregate(x: last(x))\nstream S = Five as a -> B as b .within(5m) .emit(x: a.x)"},
    {"E170", "misplaced or missing lambda",
     "A lambda (`x => ...`) is used where none is allowed, or is missing where one is required.\n"
     "Pass lambdas only to functions that call them, such as the array functions map and filter.",
     "stream S = T .emit(y: x => x + 1)", "stream S = T .emit(y: xs.map(x => x + 1))"},
    {"E171", "connector used in the wrong direction",
     "A source-only connector is used in `.to`, or a sink-only connector in `.from`. Use a "
     "connector type that supports this direction.",
     "connector Out = console()\nstream S = T.from(Out) .emit()",
     "connector Out = console()\nstream S = T .emit() .to(Out)"},
    {"E172", "unsupported pattern structure",
     "The pattern cannot be matched as written. Limit a sequence to 64 steps, including negations. Replace `T{0}` with "
     "`NOT T`, or remove it.\n"
     "Move nested alternatives to a separate stream and use that stream as a step.",
     "pattern P = SEQ(A as a, (B as b OR C as c)) within 5m\nstream S = P .emit(x: a.x)",
     "pattern Either = B as b OR C as c\nstream E = Either\nstream S = A as a -> E as e .within(5m) .emit(x: a.x)"},
    {"E180", "invalid lookup configuration",
     "The connector type supports lookups, but a setting is missing or invalid. For http, set a `url` that starts with "
     "http:// or https://.\n"
     "For a database, set a `url` that includes the database type, and a `query` with `$1` as the placeholder for the "
     "key.",
     "connector Store = database(url: \"sqlite:store.db\")\nstream S = T .enrich(Store, key: id, fields: [name]) "
     ".emit()",
     "connector Store = database(url: \"sqlite:store.db\", query: \"SELECT name FROM customers WHERE id = $1\")\n"
     "stream S = T .enrich(Store, key: id, fields: [name]) .emit()"},
    {"E181", "plugin not installed",
     "A required plugin or its third-party library (libcurl, a database client, ONNX Runtime) is missing. Install it "
     "as the hint describes.\n"
     "Plugins are loaded from the directory of the executable or from `lib/varpulis`.\n"
     "`run` and `simulate` reject the program; `check` does not load plugins.",
     "", ""},
    {"E182", "cannot load model",
     "The model file of `.score` is missing, is not an ONNX model, or expects a different number of inputs. Check the "
     "path and the inputs.\n"
     "Models are loaded at startup; `check` does not load them.",
     "", ""},
    {"E183", "step aggregate reads values outside the step",
     "The argument of an aggregate such as `sum(s.n * 2)` is evaluated on demand for each event of one step, so it can "
     "use only that event's\n"
     "fields, constants and built-in functions. Move other steps, mutable variables and user-defined functions outside "
     "the aggregate,\n"
     "or use a lambda over the events: `sum(collect(s).map(e => e.n * p.price))`.",
     "stream S = Price as p -> all Sale as s .within(1h) .emit(total: sum(s.n * p.price))",
     "stream S = Price as p -> all Sale as s .within(1h) .emit(total: sum(s.n) * p.price)"},
    {"E184", "field not shared by all trends",
     "A result of `.trend_aggregate` covers all trends of a partition, so only partition keys can be read as step "
     "fields.\n"
     "Other fields differ between trends. Add the field to `.partition_by`, or aggregate it.",
     "stream S = Tick as first -> all Tick as more .within(1m) .trend_aggregate(n: count_trends()) .emit(symbol: "
     "first.symbol)",
     "stream S = Tick as first -> all Tick as more .within(1m) .partition_by(symbol) .trend_aggregate(n: "
     "count_trends()) .emit(symbol: first.symbol)"},
    {"E185", "invalid table declaration",
     "A table ends with `.key`, and optionally `.delete_when` and `.expire`. These operators are allowed nowhere "
     "else.\n"
     "A table from a file allows only `.key`.",
     "table Limits = LimitChange\nstream S = Payment .where(amount > Limits[customer].max) .emit()",
     "table Limits = LimitChange .key(customer)\nstream S = Payment .where(amount > Limits[customer].max) .emit()"},
    {"E186", "invalid use of a table",
     "An expression can look up a key, as in `T[key]`, or test for it, as in `key in T`. A table is not a value.\n"
     "To process all of its rows, use it as the source of a stream.",
     "table Limits = LimitChange .key(customer)\nstream S = Payment .emit(limit: Limits)",
     "table Limits = LimitChange .key(customer)\nstream S = Payment .emit(limit: Limits[customer])"},
    {"E187", "invalid aggregate over a table",
     "An aggregate over a table must be able to remove a row again. Its functions therefore cannot depend on the order "
     "of "
     "rows,\n"
     "and only `.where`, `.select` and `.partition_by` may precede it.",
     "table Open = Order .key(id)\nstream S = Open .aggregate(total: first(total)) .emit()",
     "table Open = Order .key(id)\nstream S = Open .aggregate(total: max(total)) .emit()"},
    {"E190", "circular import",
     "A file imports itself, directly or indirectly. Move the shared declarations to a separate file.", "", ""},
    {"E191", "imports nested too deeply",
     "Imports are nested more than ten levels deep. Move the import closer to the main program.", "", ""},
    {"E192", "file cannot be imported",
     "The imported file does not exist or is not readable. Check its path, which is relative to the directory of the "
     "importing file.",
     "", ""},
    {"E205", "misplaced prev()",
     "`prev(x)` returns x from the previous row of the same partition and is allowed only in `.where`, `.having`, "
     "`.select`, `.emit`\n"
     "and `.print`. In `.aggregate`, use `lag(x)`. In a pattern step, use the alias of an earlier step.",
     "stream S = T .window(1m) .aggregate(rise: max(x - prev(x))) .emit()",
     "stream Steps = T .select(rise: x - prev(x))\nstream S = Steps .window(1m) .aggregate(rise: max(rise)) .emit()"},
    {"E215", "invalid `@time` annotation",
     "An argument of `@time(...)` is invalid. Set `field:` to the timestamp field, a nested path or two fields "
     "(\"Date,Time\"),\n"
     "`format:` to a strptime format or \"excel\", and `zone:` to the time zone for timestamps that have none.",
     "event Reading @time(format: \"%d/%q/%Y\"):\n    celsius: float\nstream Hot = Reading .emit()",
     "event Reading @time(field: at, format: \"%d/%m/%Y %H:%M\"):\n    celsius: float\nstream Hot = Reading .emit()"},
    {"E225", "unknown time zone",
     "The time zone is not in the system's time zone database. Use a name such as `Europe/Copenhagen` or "
     "`America/New_York`,\n"
     "`UTC`, or a fixed offset such as `+01:00`.",
     "stream S = T .window(1d, align: true, zone: \"Europe/Kopenhagen\") .aggregate(n: count()) .emit(n: n)",
     "stream S = T .window(1d, align: true, zone: \"Europe/Copenhagen\") .aggregate(n: count()) .emit(n: n)"},
    {"E226", "early results not supported here",
     "A stateful operator after a window with `early` would count each early result as a separate event. Move the "
     "operator to a stream\n"
     "that reads this one: early results go to the program output, but not to other streams.",
     "stream S = T .window(1h, early: 1m) .aggregate(n: count()) .limit(10) .emit(n: n)",
     "stream N = T .window(1h, early: 1m) .aggregate(n: count()) .emit(n: n)\nstream S = N .limit(10) .emit(n: n)"},
    {"E227", "operator needs one time for all keys",
     "`.watermark(per_key:)` supports one partitioned pattern or time window in a stream. Its results are not in time "
     "order across keys,\n"
     "so an operator that depends on their order belongs in a later stream with a watermark that covers `per_key`.",
     "stream S = T .watermark(per_key: 1h) .window(1m) .aggregate(n: count()) .emit(n: n)",
     "stream S = T .watermark(per_key: 1h) .partition_by(k) .window(1m) .aggregate(n: count()) .emit(n: n)"},
    {"E235", "ambiguous first event after a leading NOT",
     "`NOT A where x == b.x within 5m` compares A with the first event of the match, but several steps can match that "
     "event.\n"
     "Replace the comparison with a partition key, or start the pattern with a required step.",
     "pattern P = NOT X where k == a.k within 5m -> (A as a AND B as b) within 1h\nstream S = P .emit(x: a.x)",
     "pattern P = NOT X within 5m -> (A as a AND B as b) within 1h partition by k\nstream S = P .emit(x: a.x)"},
    {"E240", "lookup key has no column",
     "A file lookup searches the column named after the key: `card` for both `card` and `order.card`. A computed key "
     "has no name,\n"
     "so specify the column with the connector's `key` parameter.",
     "stream S = T .enrich(file(\"customers.csv\"), key: upper(card), fields: [name]) .emit()",
     "stream S = T .enrich(file(\"customers.csv\", key: \"card\"), key: upper(card), fields: [name]) .emit()"},
    {"E241", "cannot load lookup table",
     "The file of a table or of `.enrich` is missing or empty, or lacks the key column or a column listed in `fields`. "
     "Check the path and the\n"
     "column names. The file is read at startup; `check` does not read it.",
     "", ""},
    {"E245", "missing credential",
     "A connector parameter refers to an environment variable (`${env:NAME}`) or file (`${file:PATH}`) that is "
     "unavailable. Set the variable\n"
     "or create the file. These references keep secrets out of the program. `run` resolves them; `check` does not.",
     "", ""},
    {"E250", "invalid sink configuration",
     "A parameter of the sink connector has an invalid value, such as an email address without `@` or an unknown "
     "encryption mode.\n"
     "Correct the parameter named in the hint.",
     "connector Mail = email(host: \"localhost\", from: \"rules\", to: \"ops@example.com\")\nstream S = T .emit(text: "
     "name) .to(Mail)",
     "connector Mail = email(host: \"localhost\", from: \"rules@example.com\", to: \"ops@example.com\")\nstream S = T "
     ".emit(text: name) .to(Mail)"},
    {"E255", "cannot load credentials profile",
     "The credentials file or the profile in `profile: \"NAME\"` does not exist, or the master key cannot decrypt one "
     "of its values. Check the\n"
     "file specified by `--credentials` or VARPULIS_CREDENTIALS, the profile name and the master key. `check` does not "
     "load profiles.",
     "", ""},
    {"E256", "profile is for a different connector type",
     "The profile's `connector_type`, which prevents sending credentials to the wrong system, does not match the "
     "connector.\n"
     "Use another profile, or correct its `connector_type`.",
     "", ""},
    {"E257", "invalid value in a profile",
     "A profile value cannot be parsed as the number, duration or boolean that the parameter requires. Correct it in "
     "the credentials file.",
     "", ""},
    {"E260", "file access not allowed",
     "On a server, a pipeline can access only files in its tenant's directory. Use a relative path that stays inside "
     "that directory.\n"
     "This restriction does not apply to `run`, `check` and the other commands.",
     "", ""},
    {"E270", "SQL syntax error",
     "The token is not valid here. Insert or substitute what the message lists as expected. Strings use single\n"
     "quotes. Names that are reserved words or contain spaces use double quotes or backticks.",
     "", ""},
    {"E271", "unsupported SQL feature",
     "Varpulis runs streaming queries and Flink SQL scripts, and is not a general SQL engine. Use the\n"
     "alternative in the hint. To combine both languages, define a view with CREATE VIEW, and read it from a VPL\n"
     "program that has `import \"rules.sql\"`.",
     "", ""},
    {"E272", "unknown name in SQL",
     "The column, table alias, function or pattern variable does not exist here. Check its spelling: quoted names\n"
     "are case-sensitive. A subquery has only the columns that it selects, and ONE ROW PER MATCH has only the\n"
     "PARTITION BY columns and the measures.",
     "", ""},
    {"E273", "invalid SQL query",
     "The query is well-formed, but violates a rule of SQL. For example, it selects a column that is neither grouped\n"
     "nor aggregated, or passes invalid arguments to a function. Follow the hint.",
     "", ""},
    {"E274", "SQL query too large",
     "The query exceeds the size or nesting limit that the message names. Simplify it, split it into views, or\n"
     "replace a chain of comparisons with IN.",
     "", ""},
};

}  // namespace

std::span<const CodeDescription> error_texts() { return texts; }

}  // namespace varpulis::sema
