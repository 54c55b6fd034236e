#pragma once
// Counter descriptions and runtime warnings as earlier releases worded them. Users' scenario files quote these.
#include <array>
#include <string_view>

namespace varpulis::scenario {

/// Both texts have the same `{}` placeholders in the same order.
struct ReleasedPhrase {
  std::string_view released;
  std::string_view current;
};

inline constexpr auto released_phrases = std::to_array<ReleasedPhrase>({
    {"unfinished matches ended by .within", "partial matches ended by .within"},
    {"numbers of trends that were rounded", "trend results that were rounded"},
    {"left open at the end of the input (unfinished matches, count windows)",
     "left open at the end of the input (partial matches, count windows)"},
    {"unfinished matches given up because they took too much memory", "partial matches evicted at the memory limit"},
    {"results of a completed match beyond the greatest number", "matches omitted above the limit per event"},
    {"rows that a join forgot because a key had too many", "rows evicted from a full join buffer"},
    {"values left out of arrays that were full", "values omitted from full arrays"},
    {"keys that .distinct forgot", "keys evicted by .distinct or .throttle"},
    {"answers that .enrich forgot before their time", ".enrich cache entries evicted before expiry"},
    {"rows dropped because .map gave no map", "rows dropped because .map did not return a map"},
    {"names that are no field and came out as text", "unknown field names emitted as strings"},
    {". Hint: correct the input or convert the operand with `to_float(x)` or `to_string(x)`; `varpulis infer FILE` "
     "shows the types in the input",
     ""},
    {"cannot order {}: declare `", "cannot order {}. Hint: declare `"},
    {"cannot order {}: write `float(", "cannot order {}. Hint: write `float("},
    {"`: convert them with `map(", "`. Hint: convert them with `map("},
    {"different units; use float(", "different units. Hint: use float("},
    {"a range takes ints, found {} and {}", "range bounds must be integers, found {} and {}"},
    {"`~` takes an int, found {}", "`~` requires an integer, found {}"},
    {"bit operators take ints, found {} and {}", "bitwise operators require integers, found {} and {}"},
    {"`{}` and `{}` have different units; float(...) gives their bare numbers",
     "`{}` and `{}` have different units. Hint: use float(...) to strip the units"},
    {"`.{}` takes a map, found {}", "`.{}` requires a map, found {}"},
    {"the bound of a slice is an int, found {}", "a slice bound must be an integer, found {}"},
    {"an index is an int, found {}", "an index must be an integer, found {}"},
    {"a map is indexed by a string, found {}", "a map key must be a string, found {}"},
    {"index {} is outside of {} elements", "index {} is out of range for {} elements"},
    {"an array of texts such as `{}`: make numbers of them with `map(..., x => float(x))`",
     "an array of strings such as `{}`. Hint: convert them with `map(..., x => float(x))`"},
    {"`{}.{}` takes a map, found {}", "`{}.{}` requires a map, found {}"},
    {"`{}` takes bools, found {}", "`{}` requires booleans, found {}"},
    {".collect left out {} events: its array was full",
     ".collect omitted {} events because its array is full. Hint: raise `max:`, or use a smaller window"},
    {"rows of `{}` without `{}` take no part in the join",
     "the join skips rows of `{}` that lack `{}`. Hint: check the field names in `.on`"},
    {"so it did before the program was started again", "the failure was recorded before the pipeline restarted"},
    {"the model failed before the program was started again", "the model failed before the pipeline restarted"},
    {"is no number", "is not a number"},
    {"`{}` passes over an event: {}", "`{}` skipped an event: {}"},
    {"unfinished matches need more than {} MB: the oldest are given up",
     "partial matches exceed {} MB, so the oldest are evicted. Hint: shorten `.within`, or raise --max-state-memory"},
    {"collect() left out {} events: an array holds {}, and the match is marked",
     "collect() omitted {} events because an array holds at most {}; the match is marked. Hint: limit the repetition, "
     "or shorten `.within`"},
    {"a completion has more than {} results: the rest is not produced, and the last one is marked",
     "one event completed more than {} matches; the rest are omitted and the last result is marked. Hint: narrow the "
     "pattern, or raise --max-matches"},
    {"`{}` has no value for an event of type `{}`: such events are a partition of their own{}",
     "`{}` has no value for an event of type `{}`: such events form a separate partition{}"},
    {"`{}` has texts such as `{}`, which an aggregate of numbers passes over; of texts alone it is null: {}",
     "`{}` contains strings such as `{}`, which a numeric aggregate skips; the result is null if all values are "
     "strings. Hint: {}"},
    {"`{}` has numbers and durations, of which an aggregate takes those of the first one's kind: make durations of the "
     "numbers, as `x * 1s` does",
     "`{}` mixes numbers and durations; an aggregate uses only the values of the type that came first. Hint: convert "
     "the numbers to durations, as in `x * 1s`"},
    {"make numbers of them, as in `float(replace({}, \"$\", \"\"))`, or leave such events out",
     "convert them to numbers, as in `float(replace({}, \"$\", \"\"))`, or filter out such events"},
    {"`{}` in {} is no field of the event and came out as the text \"{}\"{}",
     "`{}` in {} is not a field of the event and was emitted as the string \"{}\"{}"},
    {"`{}` in .to is no field of the event: the topic is \"{}\"",
     "`{}` in .to is not a field of the event, so the topic is \"{}\". Hint: put a literal topic in quotes"},
    {"there are more trends than an int can say: from here on their number is a float, which is rounded, and the "
     "result is marked",
     "the trend count exceeds the integer range and continues as a rounded float; the result is marked. Hint: shorten "
     "`.within` or the window for exact counts"},
    {"{}() left out {} values: its array was full",
     "{}() omitted {} values because its array is full. Hint: raise `max:`, or use a smaller window"},
    {"the key `{}` is a number in some events and a text in others; 1 and \"1\" are two keys",
     "the key `{}` is a number in some events and a string in others; 1 and \"1\" are different keys. Hint: convert "
     "the key with `to_string(...)`"},
    {"timer ticks passed over in gaps of the clock", "timer ticks skipped in gaps of the clock"},
    {"`{}` of `{}` is a text and is compared with a number, which is never equal: declare",
     "`{}` of `{}` is a string, so it never equals the number it is compared with. Hint: declare"},
    {", which is not told the headers and credentials; name that address in `url`",
     ", to which headers and credentials are not forwarded. Hint: set `url` to that address"},
    {": a redirect leads to ", ": redirected to "},
    {"the answer is longer than 1 MiB",
     "the lookup response exceeds the limit of 1 MiB. Hint: use an endpoint that returns only the required fields"},
    {"the key does not fit into an address",
     "cannot URL-encode the lookup key. Hint: use a shorter key, or `method: \"POST\"`"},
    {"libcurl gives no handle", "cannot initialize libcurl; the process may be out of memory"},
    {"the model's first output holds no numbers",
     "the model's first output has an unsupported element type; export the model with a float, double, int32 or int64 "
     "output"},
    {"the model's first output is no tensor",
     "the model's first output is not a tensor; export the model with a numeric tensor as its first output"},
    {"unexpected reply", "unexpected Redis reply type for the lookup key; expected a string"},
    {"the answer is nested deeper than {}", "the response exceeds the nesting limit of {} levels"},
    {"the answer is no JSON object", "the response is not a JSON object"},
    {"the answer is no JSON", "the response is not valid JSON; expected a JSON object"},
    {"too many requests hang", "too many lookup requests are stalled; check the lookup service"},
    {"no answer in time", "timed out waiting for a response"},
    {"there is nothing under the key", "key not found"},
    {" (`{}`: its first row counts)", " (`{}`: the first row is used)"},
    {"rows repeat a key", "rows have duplicate keys"},
    {"row repeats a key", "row has a duplicate key"},
    {"it has no column `{}`; there are {}", "the table has no column `{}`; available columns: {}"},
    {"lines are no JSON objects", "lines are not JSON objects"},
    {"line is no JSON object", "line is not a JSON object"},
    {"none of its lines is a JSON object, nor is it CSV", "the file is neither JSON Lines nor CSV"},
    {"texts were cut", "strings were truncated"},
    {"text was cut", "string was truncated"},
    {"lines are no rows", "lines are not valid rows"},
    {"line is no row", "line is not a valid row"},
    {"it is empty", "the file is empty"},
    {"no row has `{}` in its column `{}`", "no row has `{}` in column `{}`"},
    {"more than 5 redirects", "more than 5 redirects. Hint: set `url` to the final address"},
    {"events of type `{}` have a field `{}`, but `{}` means the top-level name of the program: the field is `{}.{}`",
     "event type `{}` has a field `{}`, which is shadowed by the top-level name `{}`. Hint: write `{}.{}` to read the "
     "field"},
    {"warning {}: {} is not read again: {}; what was read before goes on",
     "warning {}: cannot reload {}: {}; the previous version stays in use"},
    {"it is no regular file", "not a regular file"},
    {"first output has no row for each of {} events",
     "first output does not have one row for each of {} events; export the model with a dynamic first dimension"},
});

}  // namespace varpulis::scenario
