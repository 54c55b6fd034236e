#include "sema/code_texts.h"

namespace varpulis::sema {
namespace {

constexpr CodeDescription texts[] = {
    {"W001", "`.aggregate` without `.window`",
     "Without a window each event is aggregated on its own, so count() is always 1.",
     "stream S = T .aggregate(n: count()) .emit(n: n)", "stream S = T .window(10) .aggregate(n: count()) .emit(n: n)"},
    {"W002", "`.partition_by` after `.window`",
     "The window is then one for all keys, and only its results are grouped. Before the window, each key has a window "
     "of its own.",
     "stream S = T .window(10) .partition_by(zone) .aggregate(n: count()) .emit(n: n)",
     "stream S = T .partition_by(zone) .window(10) .aggregate(n: count()) .emit(n: n)"},
    {"W032", "`.enrich` without fields", "The lookup is made for each event, and nothing of the answer is used.",
     "connector Crm = http(url: \"http://crm\")\nstream S = T .enrich(Crm, key: id) .emit()",
     "connector Crm = http(url: \"http://crm\")\nstream S = T .enrich(Crm, key: id, fields: [name]) .emit()"},
    {"W034", "unknown field of an alias",
     "The event behind the alias, or the struct, is declared and has no such field; the expression will have no value "
     "unless events carry more\n"
     "than they declare.",
     "event Order:\n    id: int\n    amount: float\nstream S = Order as o .emit(id: o.ident)",
     "event Order:\n    id: int\n    amount: float\nstream S = Order as o .emit(id: o.id)"},
    {"W035", "unknown name",
     "The event at this point is known to have other fields, and nothing else has this name; a condition on it is "
     "never true.",
     "event Transfer:\n    amount: float\nstream Large = Transfer .where(ammount > 1000) .emit()",
     "event Transfer:\n    amount: float\nstream Large = Transfer .where(amount > 1000) .emit()"},
    {"W060", "condition is arithmetic", "A condition must be a bool; a number or string is never true.",
     "event T:\n    x: int\nstream S = T .where(x + 1) .emit()",
     "event T:\n    x: int\nstream S = T .where(x + 1 > 5) .emit()"},
    {"W061", "condition is known not to be a bool",
     "The field is declared as something else than bool, so the condition is never true.",
     "event T:\n    x: int\nstream S = T .where(x) .emit()",
     "event T:\n    x: int\nstream S = T .where(x > 0) .emit()"},
    {"W080", "unknown or misplaced connector parameter",
     "This type of connector has no such parameter, or not at this place. It would be ignored.",
     "connector Bus = mqtt(url: \"tcp://broker\", topik: \"a\")\nstream S = T .emit() .to(Bus)",
     "connector Bus = mqtt(url: \"tcp://broker\", topic: \"a\")\nstream S = T .emit() .to(Bus)"},
    {"W081", "connector parameter of the wrong kind",
     "The parameter should be of another kind; what the connector makes of this value is uncertain.",
     "connector Bus = mqtt(url: \"tcp://broker\", qos: \"one\")\nstream S = T .emit() .to(Bus)",
     "connector Bus = mqtt(url: \"tcp://broker\", qos: 1)\nstream S = T .emit() .to(Bus)"},
    {"W088", "property of a profile that nobody reads",
     "Connectors of this type have no parameter of that name. Perhaps it is misspelt, and the connector is opened "
     "without it.",
     "", ""},
    {"W100", "route left out",
     "Events that a function emits as T also go to streams that read T. Here that would lead back to the emitting "
     "stream, so this way is left\n"
     "out; everything else stays.",
     "fn again(x: int):\n    emit Echo(x: x)\nstream First = Echo .where(x > 1)\nstream Second = First "
     ".process(again(x))",
     "fn again(x: int):\n    emit Echoed(x: x)\nstream First = Echo .where(x > 1)\nstream Second = First "
     ".process(again(x))"},
    {"W101", "assignment sets a local variable",
     "Inside a function `:=` always writes a local variable. A top-level variable of that name is not changed: events "
     "never change globals.",
     "var total = 0\nfn add(x: int) -> int:\n    total := total + x\n    return total\nstream S = T .emit(y: add(x))",
     "var total = 0\nfn add(x: int) -> int:\n    var sum = total + x\n    return sum\nstream S = T .emit(y: add(x))"},
    {"W102", "counts over all keys",
     "`.limit`, `.distinct` and `.first` are not affected by `.partition_by`. `per: key` counts for each key.\n"
     "For the largest results of each window, write `.aggregate(...) .top(3, by: n desc)`.",
     "stream S = T .partition_by(zone) .limit(3) .emit()", "stream S = T .limit(3, per: zone) .emit()"},
    {"W103", "unreachable operator", "An operator before this one lets nothing pass.", "stream S = T .limit(0) .emit()",
     "stream S = T .limit(10) .emit()"},
    {"W104", "never true, or never a value",
     "Values of different kinds are unequal and have no order, and cannot be added. Numbers are the exception: 1 and "
     "1.0 are equal.",
     "event T:\n    x: int\nstream S = T .where(x == \"5\") .emit()",
     "event T:\n    x: int\nstream S = T .where(x == 5) .emit()"},
    {"W105", "`.emit` of a name that is no field",
     "When all arguments of `.emit` are bare names or strings, a name that is no field comes out as its own text. If "
     "that is meant, write it as a\n"
     "string.",
     "event T:\n    zone: str\nstream S = T .emit(zone: zne)",
     "event T:\n    zone: str\nstream S = T .emit(zone: zone)"},
    {"W106", "pattern without a time limit",
     "Everything that the pattern has begun to match is kept until it is complete, which may be never. A limit bounds "
     "the memory.\nThe time of a single step (`.step_within`) does not: it says which events fit, and ends nothing.",
     "stream S = A as a -> B as b .emit(x: a.x)", "stream S = A as a -> B as b .within(5m) .emit(x: a.x)"},
    {"W107", "absence over all keys",
     "Without a partition any event of the type counts as the missing one, whichever device or user it belongs to. A "
     "condition that "
     "compares it with an\nearlier step, such as `NOT Stop where unit == s.unit`, says whose event is meant as well.",
     "pattern Silent = SEQ(Start as s, NOT Stop) within 5m\nstream S = Silent .emit(x: s.x)",
     "pattern Silent = SEQ(Start as s, NOT Stop) within 5m partition by unit\nstream S = Silent .emit(x: s.x)"},
    {"W108", "setting given more than once", "The last one counts, the others have no effect.",
     "stream S = A as a -> B as b .within(5m) .within(10m) .emit(x: a.x)",
     "stream S = A as a -> B as b .within(10m) .emit(x: a.x)"},
    {"W109", "filter between steps",
     "After the first arrow, `.where` filters finished matches. To say which events fit a step, write `where` on the "
     "step.",
     "stream S = A as a -> B as b .where(b.x > 1) -> C as c .within(5m) .emit(x: a.x)",
     "stream S = A as a -> B where x > 1 as b -> C as c .within(5m) .emit(x: a.x)"},
    {"W110", "setting without effect",
     "The setting says how a pattern matches, and this stream is none, or one in which it changes nothing.",
     "stream S = T .strict() .emit()", "stream S = T as a -> T as b .within(5m) .strict() .emit(x: a.x)"},
    {"W111", "join without `.on`",
     "Such a join compares the field `symbol` of its sources, which is rarely what is meant.",
     "stream S = join(A, B) .window(1m) .emit(x: A.x)",
     "stream S = join(A, B) .on(A.id == B.id) .window(1m) .emit(x: A.x)"},
    {"W112", "`let` assigned again", "`let` tells readers that the value stays. `var` is for what changes.",
     "fn f(x: int) -> int:\n    let y = x\n    y := y + 1\n    return y\nstream S = T .emit(y: f(x))",
     "fn f(x: int) -> int:\n    var y = x\n    y := y + 1\n    return y\nstream S = T .emit(y: f(x))"},
    {"W113", "variable without a value",
     "The expression has no value when the program is loaded, for example because of a division by zero. Conditions on "
     "the variable are never\n"
     "true then.",
     "let rate = 1 / 0\nstream S = T .where(x > rate) .emit()",
     "let rate = 1 / 2\nstream S = T .where(x > rate) .emit()"},
    {"W114", "field given twice", "An event has one field of a name; the later value replaces the earlier one.",
     "stream S = T .emit(x: a, x: b)", "stream S = T .emit(x: a, y: b)"},
    {"W120", "unknown log level", "The levels are error, warn, info, debug and trace. Anything else is logged as info.",
     "stream S = T .log(level: \"fatal\") .emit()", "stream S = T .log(level: \"error\") .emit()"},
    {"W121", "webhook that is not called",
     "The text is no address of a web server, so that alerts are printed and go nowhere else.",
     "stream S = T .alert(webhook: \"desk\", message: \"{a} is high\") .emit()",
     "stream S = T .alert(webhook: \"http://desk.example/alerts\", message: \"{a} is high\") .emit()"},
    {"W130", "allowed lateness without a watermark",
     "Events are late when they are older than the watermark. Without `.watermark` the order of arrival is the "
     "authority, "
     "and nothing is late.",
     "stream S = T .allowed_lateness(10s) .emit()",
     "stream S = T .watermark(out_of_order: 5s) .allowed_lateness(10s) .emit()"},
    {"W131", "alignment under a watermark",
     "Windows of time under `.watermark` begin at multiples of their slide from the epoch, so that arrival order does "
     "not "
     "matter. `align` says nothing more.",
     "stream S = T .watermark(out_of_order: 5s) .window(1m, align: true) .aggregate(n: count()) .emit(n: n)",
     "stream S = T .watermark(out_of_order: 5s) .window(1m) .aggregate(n: count()) .emit(n: n)"},
    {"W140", "window of a join without effect",
     "A join keeps the events of a stretch of time and takes nothing of `.window` but a duration.",
     "stream S = join(A, B) .on(A.id == B.id) .window(100) .emit(x: A.x)",
     "stream S = join(A, B) .on(A.id == B.id) .window(30s) .emit(x: A.x)"},
    {"W150", "state that grows with every new key",
     "The operator keeps something for each key and never gives it up: a window of so many events waits for them, and "
     "a "
     "counter goes on counting. That is fine\nwhile there are few keys, such as machines or shops. Windows of time "
     "give "
     "up a key when its window is closed. Reported by `check` only.",
     "stream S = T .partition_by(unit) .window(100) .aggregate(mean: avg(x)) .emit()",
     "stream S = T .partition_by(unit) .window(5m) .aggregate(mean: avg(x)) .emit()"},
    {"W151", "keys that hardly come twice are kept for ever",
     "The key looks like one that differs from event to event: a time, a float, a uuid, the number of a request. Each "
     "event then adds to the state for ever,\nand windows of so many events are never full.",
     "stream S = T .partition_by(request_id) .window(100) .aggregate(mean: avg(x)) .emit()",
     "stream S = T .partition_by(request_id) .window(5m) .aggregate(mean: avg(x)) .emit()"},
    {"W152", "condition that can never hold",
     "The parts of the condition, joined by `and`, exclude each other, or one of them is never true. No event ever "
     "passes, or fits the "
     "step of a pattern.",
     "stream S = A as a -> B where v > 10 and v < 5 as b .within(5m) .emit(x: a.x)",
     "stream S = A as a -> B where v > 5 and v < 10 as b .within(5m) .emit(x: a.x)"},
    {"W153", "step that can never follow",
     "A negation rules out every event that would fit the step: it is looked at first. One before the step bars the "
     "way to it, one by `.not` "
     "ends the match.",
     "pattern P = SEQ(A as a, NOT B, B as b) within 5m\nstream S = P .emit(x: a.x)",
     "pattern P = SEQ(A as a, NOT B where v > 9, B as b) within 5m\nstream S = P .emit(x: a.x)"},
    {"W154", "matches that double with each event",
     "Every non-empty choice of the repeated step's events is a match of its own: n events give 2^n - 1. Enumeration "
     "stops after "
     "10,000 results\nof one completion, which is counted and marked.",
     "stream S = A as a -> all B as b -> C as c .within(5m) .subsets() .emit(x: a.x)",
     "stream S = A as a -> all B as b -> C as c .within(5m) .emit(x: a.x, n: count(b))"},
    {"W160", "`.concurrent` without effect",
     "Rows can be divided among workers where everything that the stream, and those connected with it, keep between "
     "rows is kept for each "
     "value of one field of the\ninput, or where nothing is kept. `varpulis explain` shows what is divided and what "
     "stands against it.",
     "", ""},
    {"W170", "declared field hides a top-level name",
     "A bare name is, in this order: a local; a field that the event's declaration lists or an earlier operator has "
     "made; a top-level const, let\n"
     "or var; any other field. Here an event declares a field of the name that the program gives to a value of its "
     "own.",
     "const limit = 1000\nevent Order:\n    amount: float\n    limit: float\nstream Large = Order .where(amount > "
     "limit) .emit(amount: amount)",
     "const largest = 1000\nevent Order:\n    amount: float\n    limit: float\nstream Large = Order .where(amount > "
     "largest) .emit(amount: amount)"},
    {"W175", "program that gives nothing out",
     "A stream keeps its events to itself and to the streams that read it. What is to be seen leaves the program by "
     "`.emit()`, `.to(Connector)`, "
     "`.print()`, `.log()` or `.alert()`.",
     "", ""},
    {"W176", "count of a condition",
     "`count(x)` counts the events in which x has a value, and a condition has one also where it is false. "
     "`count_if(condition)` counts those "
     "for which it is true.",
     "stream S = Request .window(1m) .aggregate(errors: count(status >= 500)) .emit()",
     "stream S = Request .window(1m) .aggregate(errors: count_if(status >= 500)) .emit()"},
    {"W177", "`.partition_by` written twice",
     "Both keys count: events belong together where all keys are equal. One `.partition_by(a, b)` says the same.",
     "stream S = Check .partition_by(device) .partition_by(item) .window(1m) .aggregate(n: count()) .emit()",
     "stream S = Check .partition_by(device, item) .window(1m) .aggregate(n: count()) .emit()"},
    {"W193", "join without `.window`",
     "A join keeps events for a time, and later ones find no partner among those that have gone. Without `.window`, "
     "`before` and `after` that time is\n"
     "one minute.",
     "stream S = join(A, B) .on(A.id == B.id) .emit(x: A.x)",
     "stream S = join(A, B) .on(A.id == B.id) .window(1m) .emit(x: A.x)"},
    {"W203", "events that come before an absence is known",
     "That an event stayed away is known when time has passed for the types of that stream, so when a later event of "
     "them comes. What the pattern waits\n"
     "for next may have come before: it is passed over, and a later one is taken. Under `.watermark` events wait for "
     "their turn in time.",
     "stream Quiet = T as t -> NOT X .partition_by(k) .within(5s)\nstream S = Quiet as q -> C as c .within(1m) "
     ".emit(x: c.x)",
     "stream Quiet = T as t -> NOT X .partition_by(k) .within(5s)\nstream S = Quiet as q -> C as c .within(1m) "
     ".watermark(out_of_order: 10s) .emit(x: c.x)"},
    {"W208", "setting of a lookup without effect",
     "A table in a file is held in memory: answers need not be remembered, and nobody waits for them.",
     "stream S = T .enrich(file(\"customers.csv\"), key: id, fields: [name], cache_ttl: 1m) .emit()",
     "stream S = T .enrich(file(\"customers.csv\"), key: id, fields: [name]) .emit()"},
    {"W220", "`.skip` without effect",
     "`.skip` says which other unfinished matches a match ends, whether or not a later `.where` lets it pass. Where "
     "there are no others it changes\n"
     "nothing. A repeated step begins anew when its own condition refuses an event, which then is the first of the "
     "next match.",
     "stream S = all Sale as s .within(1h) .where(sum(s.n) > 10) .skip(past_last) .emit(total: sum(s.n))",
     "stream S = all Sale where not (sum(s.n) > 10) as s .within(1h) .each() .where(sum(s.n) > 10) .emit(total: "
     "sum(s.n))"},
    {"W221", "topic named after the stream",
     "A note, not a mistake: a `kafka` connector without `topic` sends rows to the topic that has the name of their "
     "stream. Renaming the stream\n"
     "changes the topic.",
     "connector Log = kafka(brokers: \"localhost:9092\")\nstream Large = Order .to(Log)",
     "connector Log = kafka(brokers: \"localhost:9092\")\nstream Large = Order .to(Log, topic: \"large-orders\")"},
    {"W222", "braces in a plain text",
     "Only a text with `f` before its quotes fills in what stands in braces, and the message of `.alert`. Any other "
     "comes out as it is written.",
     "stream S = Reading .emit(text: \"{machine} is hot\")", "stream S = Reading .emit(text: f\"{machine} is hot\")"},
    {"W223", "escape in a path or a regular expression",
     "In an ordinary string, \\t is a tab, \\n a line feed and \\r a carriage return, so \"c:\\temp\" does not match "
     "that directory.\n"
     "A raw string, r\"...\", has no escapes. In an ordinary string, double each backslash.",
     R"(stream S = Process .where(path == "c:\temp\new.exe") .emit())",
     R"(stream S = Process .where(path == r"c:\temp\new.exe") .emit())"},
};

}  // namespace

std::span<const CodeDescription> warning_texts() { return texts; }

}  // namespace varpulis::sema
