#include "sema/code_texts.h"

namespace varpulis::sema {
namespace {

constexpr CodeDescription texts[] = {
    {"E001", "event declared twice",
     "An event type is declared more than once, so its fields are ambiguous. Rename or remove one declaration.\n"
     "Importing a file twice does not cause this error, because the file is read only once.",
     "event Reading:\n    celsius: float\nevent Reading:\n    kelvin: float\nstream Hot = Reading .emit()",
     "event Reading:\n    celsius: float\nstream Hot = Reading .emit()"},
    {"E002", "stream declared twice",
     "Two streams have the same name. The name identifies a stream's output and must be unique. Rename one stream, or "
     "merge the two.",
     "stream Hot = Reading .where(celsius > 90) .emit()\nstream Hot = Reading .where(celsius > 80) .emit()",
     "stream Hot = Reading .where(celsius > 90) .emit()\nstream Warm = Reading .where(celsius > 80) .emit()"},
    {"E003", "function declared twice",
     "Two functions have the same name. Functions cannot be overloaded by their parameters. Rename or remove one.",
     "fn twice(x: float) -> float:\n    return x * 2\nfn twice(x: int) -> int:\n    return x + x\nstream S = T "
     ".emit(y: twice(x))",
     "fn twice(x: float) -> float:\n    return x * 2\nstream S = T .emit(y: twice(x))"},
    {"E004", "connector declared twice",
     "Two connectors have the same name, so references in `.from` and `.to` are ambiguous. Rename or remove one.",
     "connector Out = console()\nconnector Out = console()\nstream S = T .emit()",
     "connector Out = console()\nstream S = T .emit()"},
    {"E005", "context declared twice",
     "Two contexts (named threads on which streams run) have the same name. Rename or remove one.",
     "context edge\ncontext edge\nstream S = T .emit()", "context edge\nstream S = T .emit()"},
    {"E006", "pattern declared twice",
     "Two patterns have the same name, so references to that name are ambiguous. Rename or remove one.",
     "pattern Twice = SEQ(A as a, A as b) within 5m\npattern Twice = SEQ(B as a, B as b) within 5m\nstream S = T "
     ".emit()",
     "pattern Twice = SEQ(A as a, A as b) within 5m\nstream S = T .emit()"},
    {"E007", "type declared twice", "Two types have the same name. Rename or remove one.",
     "type Celsius = float\ntype Celsius = int\nstream S = T .emit()", "type Celsius = float\nstream S = T .emit()"},
    {"E008", "unknown connector type",
     "The connector type after `=` is unknown, so its parameters cannot be validated and `run` cannot open it. Use a "
     "supported type, such as\n"
     "mqtt, kafka, file or console. `check` only warns, because the program may target another version.",
     "connector Bus = mqtts(url: \"tls://broker\")\nstream S = T .emit()",
     "connector Bus = mqtt(url: \"tls://broker\")\nstream S = T .emit()"},
    {"E009", "required connector parameter missing",
     "A parameter that this connector type requires is missing. Add it to the declaration, or to every `.from` and "
     "`.to`.",
     "connector Db = postgres_cdc(host: \"db\")\nstream S = Row.from(Db) .emit()",
     "connector Db = postgres_cdc(host: \"db\", dbname: \"shop\")\nstream S = Row.from(Db) .emit()"},
    {"E010", "`.having` without `.aggregate`",
     "`.having` filters aggregate results, but no `.aggregate` precedes it in this stream or upstream. Use `.where` to "
     "filter events.",
     "stream S = T .having(x > 5) .emit()", "stream S = T .where(x > 5) .emit()"},
    {"E011", "second `.aggregate`",
     "The stream has more than one `.aggregate`. To aggregate the results again, read them in a second stream.",
     "stream S = T .window(10) .aggregate(n: count()) .aggregate(m: count()) .emit(m: m)",
     "stream First = T .window(10) .aggregate(n: count())\nstream S = First .window(10) .aggregate(m: count()) "
     ".emit(m: m)"},
    {"E012", "second `.window`",
     "The stream has more than one `.window`. Move the second window to a stream that reads this one.",
     "stream S = T .window(10) .window(5) .aggregate(n: count()) .emit(n: n)",
     "stream S = T .window(10) .aggregate(n: count()) .emit(n: n)"},
    {"E020", "`.within` without a pattern",
     "`.within` sets the maximum time from the first to the last event of a match, but the stream has no pattern.\n"
     "Define a pattern with `->`, or use `.window` to group events by time.",
     "stream S = T .within(5m) .emit()", "stream S = T as a -> T as b .within(5m) .emit(x: a.x)"},
    {"E030", "connector not declared",
     "`.from`, `.to` or `.enrich` refers to an undeclared connector. Correct the name, or declare it: `connector Name "
     "= type(...)`.",
     "connector Alarms = console()\nstream S = T .emit() .to(Alarm)",
     "connector Alarms = console()\nstream S = T .emit() .to(Alarms)"},
    {"E031", "context not declared",
     "`.context(name)` assigns the stream to an undeclared context. Correct the name, or declare it: `context name`.",
     "context edge\nstream S = T .context(egde) .emit()", "context edge\nstream S = T .context(edge) .emit()"},
    {"E032", "connector does not support lookups",
     "`.enrich` performs a lookup for each event and waits for the result, but this connector type does not support "
     "lookups.\n"
     "Use a type that does, such as http, database, redis or file.",
     "connector Bus = mqtt(url: \"tcp://broker\")\nstream S = T .enrich(Bus, key: id, fields: [name]) .emit()",
     "connector Crm = http(url: \"http://crm\")\nstream S = T .enrich(Crm, key: id, fields: [name]) .emit()"},
    {"E033", "undeclared event type or stream",
     "The source is neither a declared event nor a stream. If the name is misspelled, the stream never receives "
     "events. Correct the name or\n"
     "declare the event. Event declarations are optional, but a program that declares any must declare all. `run` and "
     "`simulate` only warn.",
     "event Transfer:\n    amount: float\nstream Large = Transferr .where(amount > 1000) .emit()",
     "event Transfer:\n    amount: float\nstream Large = Transfer .where(amount > 1000) .emit()"},
    {"E034", "undeclared output type",
     "`.emit as T` outputs events of type T, but T is not declared. Declare it so that consumers can rely on its "
     "fields.",
     "event Reading:\n    celsius: float\nstream Hot = Reading .emit as Alarm (celsius: celsius)",
     "event Reading:\n    celsius: float\nevent Alarm:\n    celsius: float\nstream Hot = Reading .emit as Alarm "
     "(celsius: celsius)"},
    {"E040", "assignment to an immutable variable",
     "A variable declared with `let` or `const` cannot be reassigned. Declare it with `var` instead.",
     "let limit = 90\nlimit := 95\nstream Hot = Reading .where(celsius > limit) .emit()",
     "var limit = 90\nlimit := 95\nstream Hot = Reading .where(celsius > limit) .emit()"},
    {"E050", "unknown function",
     "No built-in or user-defined function has this name. See `varpulis list functions`, or declare the function with "
     "`fn`.\n"
     "Aggregate functions such as stddev() operate on many events and belong in `.aggregate`.",
     "stream S = T .emit(r: squareroot(x))", "stream S = T .emit(r: sqrt(x))"},
    {"E051", "wrong number of arguments",
     "The call has too few or too many arguments. Follow the signature shown in the hint; arguments in brackets are "
     "optional.\n"
     "For user-defined functions, `check` reports an error, while `run` and `simulate` only warn: extra arguments are "
     "ignored, and missing\n"
     "arguments have no value.",
     "stream S = T .emit(r: pow(x))", "stream S = T .emit(r: pow(x, 2))"},
    {"E060", "condition is a non-boolean literal",
     "The condition is not a boolean. Numbers and strings are never true in VPL, so no event would pass. Use a "
     "comparison.",
     "stream S = T .where(1) .emit()", "stream S = T .where(x == 1) .emit()"},
    {"E061", "duration expected",
     "The value is not a duration. Add a unit directly after the number: ns, us, ms, s, m, h, d or w.",
     "stream S = T as a -> T as b .within(30) .emit(x: a.x)", "stream S = T as a -> T as b .within(30s) .emit(x: a.x)"},
    {"E070", "unknown aggregate function",
     "`.aggregate` calls an unknown function. Use an aggregate function such as count, sum, avg, min, max or last.",
     "stream S = T .window(10) .aggregate(total: summ(x)) .emit(total: total)",
     "stream S = T .window(10) .aggregate(total: sum(x)) .emit(total: total)"},
    {"E071", "aggregate without a field",
     "The aggregate function has no argument. Pass the field or expression to aggregate; only count() works without "
     "one.",
     "stream S = T .window(10) .aggregate(total: sum()) .emit(total: total)",
     "stream S = T .window(10) .aggregate(total: sum(x)) .emit(total: total)"},
    {"E072", "missing second argument of an aggregate",
     "The aggregate function requires a second argument. For percentile(x, q), pass the quantile "
     "q, from 0 to 1.",
     "stream S = T .window(10) .aggregate(p: percentile(ms)) .emit(p: p)",
     "stream S = T .window(10) .aggregate(p: percentile(ms, 0.9)) .emit(p: p)"},
    {"E073", "bare field in `.aggregate`",
     "A field is used outside an aggregate function, but `.aggregate` combines many events, each with its own value.\n"
     "Use last(field) for the latest value or first(field) for the earliest.",
     "stream S = T .window(10) .aggregate(zone: zone, n: count()) .emit(n: n)",
     "stream S = T .window(10) .aggregate(zone: last(zone), n: count()) .emit(n: n)"},
    {"E080", "unknown parameter",
     "The operator or function has no parameter with this name. Correct or remove the argument.\n"
     "Unknown parameters are rejected so that a typo cannot silently leave a default in effect.",
     "stream S = T .log(mesage: \"seen\") .emit()", "stream S = T .log(message: \"seen\") .emit()"},
    {"E090", "operator not supported by this version",
     "The operator is valid VPL, but this version of the engine does not support it. Remove or replace it to run the "
     "program.\n"
     "`check` only warns, so that programs can target later versions; `run` and `simulate` reject the program.",
     "", ""},
    {"E091", "misuse of `.concurrent`",
     "`.concurrent` runs the following operators on several worker threads, so a window, aggregate or pattern after it "
     "would see only one\n"
     "thread's events. Move such operators to a stream that reads this one. Set `workers` to a value from 1 to 128.",
     "stream S = T .concurrent(workers: 500) .emit()", "stream S = T .concurrent(workers: 4) .emit()"},
};

}  // namespace

std::span<const CodeDescription> classic_error_texts() { return texts; }

}  // namespace varpulis::sema
