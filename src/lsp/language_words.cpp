#include <algorithm>
#include <array>

#include "lsp/descriptions.h"

namespace varpulis::lsp {
namespace {

constexpr std::array<LanguageWord, 31> words = {{
    {"stream", "Declares a stream: an event source and the operators that process its events.",
     "stream Hot = Reading\n    .where(celsius > 30)\n    .emit(room: room)",
     "stream ${1:Name} = ${2:Event}\n    .where(${3:condition})\n    .emit(${4:field}: ${4:field})"},
    {"table", "Declares a table: the latest row of each key, from a stream or a file.",
     "table Limits = LimitChange .key(customer)", "table ${1:Name} = ${2:Event} .key(${3:field})"},
    {"event",
     "Declares the fields of an event type. Declarations are optional and enable type checking and completion.",
     "event Reading:\n    room: str\n    celsius: float", "event ${1:Name}:\n    ${2:field}: ${3:float}"},
    {"pattern", "Declares a named pattern that several streams can use.",
     "pattern Leak = SEQ(HeatingOff as off, Reading+ where room == off.room) within 10m",
     "pattern ${1:Name} = SEQ(${2:A}, ${3:B}) within ${4:10m}"},
    {"connector", "Declares a connection to an external source or sink.",
     "connector Bus = mqtt(url: \"mqtt://localhost\")",
     "connector ${1:Name} = ${2:mqtt}(${3:url: \"mqtt://localhost\"})"},
    {"context", "Declares a dedicated thread for the streams assigned to it, and the cores on which it may run.",
     "context edge (cores: [0, 1])", "context ${1:name} (cores: [${2:0}])"},
    {"type", "Declares a value type for use in events.", "type Place:\n    x: float\n    y: float",
     "type ${1:Name}:\n    ${2:field}: ${3:float}"},
    {"fn", "Declares a function.", "fn fahrenheit(celsius: float) -> float:\n    return celsius * 1.8 + 32",
     "fn ${1:name}(${2:x}: ${3:float}) -> ${4:float}:\n    return ${5:x}"},
    {"let", "Declares an immutable value.", "let limit = 30", "let ${1:name} = ${2:value}"},
    {"var", "Declares a variable, which functions may change.", "var seen = 0", "var ${1:name} = ${2:value}"},
    {"const", "Declares a constant.", "const limit = 30", "const ${1:name} = ${2:value}"},
    {"import", "Imports the declarations of another file.", "import \"shared.vpl\"", "import \"${1:shared.vpl}\""},
    {"for", "Repeats statements for each value. A top-level loop is expanded when the program is loaded.",
     "for zone in 1..=3:\n    stream Zone{zone} = Reading .where(zone == {zone}) .emit(celsius: celsius)",
     "for ${1:name} in ${2:1}..=${3:3}:\n    "},
    {"if", "Executes statements of a function conditionally, or selects one of two values.",
     "if celsius > 30 then \"hot\" else \"fine\""},
    {"return", "Returns a value from a function.", "return celsius * 1.8 + 32"},
    {"emit", "Emits an event from a function.", "emit Alarm(room: room)"},
    {"where", "Filters the events of a source or a pattern step.",
     "stream S = Login where failed -> Login where not failed"},
    {"as", "Assigns an alias to a step, so that later steps and results can refer to its event.",
     "stream S = Login as first -> Login as second .emit(user: first.user)"},
    {"within", "Sets the pattern timeout: the maximum duration of a match.", "stream S = A -> B .within(10m) .emit()"},
    {"all", "Repeats a step for all matching events.",
     "stream S = Start as s -> all Reading as r -> Stop .emit(readings: count(r))"},
    {"NOT", "Requires that an event does not occur.",
     "stream S = Order as o -> NOT Payment where order == o.id .within(1h) .emit(order: o.id)"},
    {"SEQ", "Matches events in sequence, in a declared pattern.", "pattern P = SEQ(A, B)"},
    {"AND", "Matches all of several events, in any order.", "stream S = A -> (B AND C) .within(10m) .emit()"},
    {"OR", "Matches one of several events.", "stream S = A -> (B OR C) .within(10m) .emit()"},
    {"merge", "Merges several streams into one.", "stream All = merge(Web, Phone) .emit(user: user)"},
    {"join", "Joins events from several streams that have the same key.",
     "stream S = join(Order, Payment) .on(Order.id == Payment.order) .window(1h) .emit(id: Order.id)"},
    {"asof_join", "Joins each event with the latest event of a second stream at or before its time.",
     "stream S = asof_join(Trade, Quote) .on(Trade.key == Quote.key, before: 1h) .emit(price: Quote.price)"},
    {"sequence", "A pattern with named steps.",
     "stream S = sequence(a: Login, b: Logout where user == a.user) .emit(user: a.user)"},
    {"timer", "Generates events at a fixed interval.", "stream Tick = timer(5s) .emit()"},
    {"true", "The boolean value true.", "stream S = Login .where(failed == true) .emit()"},
    {"null", "An explicit empty value, as opposed to a missing field.",
     "stream S = Login .where(user is not null) .emit()"},
}};

}  // namespace

std::span<const LanguageWord> language_words() { return words; }

const LanguageWord* language_word(std::string_view word) {
  const auto found = std::ranges::find(words, word, &LanguageWord::word);
  return found == words.end() ? nullptr : &*found;
}

}  // namespace varpulis::lsp
