#pragma once
// The syntax errors, E100 to E149: what `varpulis explain CODE` prints.
#include <span>
#include <string_view>

namespace varpulis::vpl {

struct SyntaxCode {
  std::string_view code;
  std::string_view title;
  std::string_view explanation;  // with a wrong and a corrected example
};

namespace syntax {

inline constexpr std::string_view unexpected_token = "E100";
inline constexpr std::string_view unterminated_string = "E101";
inline constexpr std::string_view number_range = "E102";
inline constexpr std::string_view malformed_number = "E103";
inline constexpr std::string_view detached_unit = "E104";
inline constexpr std::string_view invalid_timestamp = "E105";
inline constexpr std::string_view unterminated_comment = "E106";
inline constexpr std::string_view stray_character = "E107";
inline constexpr std::string_view single_quotes = "E108";
inline constexpr std::string_view invalid_utf8 = "E109";
inline constexpr std::string_view nul_byte = "E110";
inline constexpr std::string_view program_size = "E111";
inline constexpr std::string_view nesting = "E112";
inline constexpr std::string_view expression_depth = "E113";
inline constexpr std::string_view unclosed_bracket = "E114";
inline constexpr std::string_view unmatched_bracket = "E115";
inline constexpr std::string_view statement_expected = "E116";
inline constexpr std::string_view unknown_statement = "E117";
inline constexpr std::string_view not_at_top_level = "E118";
inline constexpr std::string_view block_on_same_line = "E119";
inline constexpr std::string_view missing_block = "E120";
inline constexpr std::string_view wrong_indentation = "E121";
inline constexpr std::string_view else_without_if = "E122";
inline constexpr std::string_view end_of_line_expected = "E123";
inline constexpr std::string_view foreign_operator = "E124";
inline constexpr std::string_view single_equals = "E125";
inline constexpr std::string_view chained_comparison = "E126";
inline constexpr std::string_view is_without_null = "E127";
inline constexpr std::string_view repeated_clause = "E128";
inline constexpr std::string_view reversed_count = "E129";
inline constexpr std::string_view missing_type = "E130";
inline constexpr std::string_view loop_range = "E131";
inline constexpr std::string_view loop_passes = "E132";
inline constexpr std::string_view loop_size = "E133";
inline constexpr std::string_view misplaced_months = "E134";
inline constexpr std::string_view too_many_errors = "E149";
inline constexpr std::string_view unintended_escape = "W223";  // explained with the other warnings

}  // namespace syntax

inline constexpr SyntaxCode syntax_codes[] = {
    {"E100", "unexpected token",
     "The token is not valid here. Insert or substitute what the message lists as expected.\n"
     "Wrong:     stream A = T .where(x >)\n"
     "Corrected: stream A = T .where(x > 5)"},
    {"E101", "unterminated string",
     "The string is not closed on the line shown. Add the closing double quote. Inside a string, write \\\" for a "
     "quote.\n"
     "Wrong:     .emit(kind: \"alarm)\n"
     "Corrected: .emit(kind: \"alarm\")"},
    {"E102", "number out of range",
     "The literal is too large. Use a smaller value, or a float instead of an integer. Integers are signed 64-bit "
     "values\n"
     "(at most 9223372036854775807), floats are 64-bit IEEE numbers, and durations are at most 2^64-1 nanoseconds.\n"
     "Wrong:     .where(id == 99999999999999999999)\n"
     "Corrected: .where(id == 99999999999999999999.0)"},
    {"E103", "malformed number",
     "The literal is not a valid number or duration. Write numbers in decimal (12, 1.5, 1.5e-3), separated from any "
     "name.\n"
     "Write durations as an integer directly followed by ns, us, ms, s, m, h, d or w, or by mo or y for calendar "
     "windows.\n"
     "Wrong:     .window(5min)\n"
     "Corrected: .window(5m)"},
    {"E104", "space between number and unit",
     "A space separates the number from its duration unit. Remove the space.\n"
     "Wrong:     .within(5 m)\n"
     "Corrected: .within(5m)"},
    {"E105", "invalid timestamp",
     "The timestamp is malformed or out of range. Write @ and a valid date from 1678 to 2262, optionally followed by T "
     "and a\n"
     "time of day, and by Z or an offset such as +01:30. The default time zone is UTC.\n"
     "Wrong:     .where(at > @2024-02-30)\n"
     "Corrected: .where(at > @2024-02-29T12:00:00Z)"},
    {"E106", "unterminated comment",
     "A /* comment is not closed. Add */. Block comments do not nest. For line comments, use # or //.\n"
     "Wrong:     /* all sensors\n"
     "Corrected: /* all sensors */"},
    {"E107", "unexpected character",
     "The character is not allowed outside strings and comments. Remove it, or use backticks for a name with "
     "characters other\n"
     "than letters, digits and _: `user-agent`. VPL has no `;` statement separator.\n"
     "Wrong:     let limit = 5;\n"
     "Corrected: let limit = 5"},
    {"E108", "string in single quotes",
     "Single-quoted strings are not supported. Use double quotes.\n"
     "Wrong:     .where(kind == 'alarm')\n"
     "Corrected: .where(kind == \"alarm\")"},
    {"E109", "invalid UTF-8",
     "The file is not valid UTF-8. The error points to the first invalid byte. Save the file as UTF-8.\n"
     "Wrong:     a file in Latin-1 with the comment `# Gerät`\n"
     "Corrected: the same file in UTF-8"},
    {"E110", "NUL byte",
     "The file contains a NUL byte, so it is probably corrupt, binary or UTF-16. Save the program as UTF-8 text.\n"
     "Wrong:     a file in UTF-16\n"
     "Corrected: the same file in UTF-8"},
    {"E111", "program too large",
     "The file exceeds the limit of 16 MB. Shorten the program or split it into several files.\n"
     "Wrong:     one file with a stream for every device\n"
     "Corrected: one stream with .partition_by(device), or several files"},
    {"E112", "nesting too deep",
     "Brackets, blocks or operands are nested more than 64 levels deep. Simplify the code or extract a function.\n"
     "Wrong:     - - - - ... x\n"
     "Corrected: -x, or a function for the inner part"},
    {"E113", "expression too long",
     "The expression chains more than 1,000 operators or member accesses. Shorten or split it.\n"
     "Wrong:     id == 1 or id == 2 or ... (1,001 times)\n"
     "Corrected: id in [1, 2, ...]"},
    {"E114", "unclosed bracket",
     "The bracket marked \"opened here\" is still open at the next declaration or mismatched bracket. Add the closing "
     "bracket.\n"
     "Wrong:     stream A = T .where((x + 1) > 5\n"
     "Corrected: stream A = T .where((x + 1) > 5)"},
    {"E115", "unmatched closing bracket",
     "The closing bracket has no matching opening bracket. Remove it, or add the opening bracket.\n"
     "Wrong:     stream A = T .where(x > 5))\n"
     "Corrected: stream A = T .where(x > 5)"},
    {"E116", "statement expected",
     "Only declarations, assignments with := and calls are allowed at the top level. Any other expression has no "
     "effect and\n"
     "is usually the remainder of a mistyped statement. Check the text before it.\n"
     "Wrong:     stream A = T x > 5\n"
     "Corrected: stream A = T .where(x > 5)"},
    {"E117", "unknown statement",
     "The keyword is unknown. Use stream, event, type, fn, let, var, const, config, connector, context, pattern or "
     "import.\n"
     "Keywords of other languages are not supported: declare a function with fn and a record with event.\n"
     "Wrong:     steam A = T\n"
     "Corrected: stream A = T"},
    {"E118", "statement not allowed at the top level",
     "`if`, `while`, `return`, `break`, `continue`, `emit` and `for` (unless its bounds are literals) are not allowed "
     "at the\n"
     "top level. Move the statement into a function.\n"
     "Wrong:     if limit > 5:\n"
     "               limit := 5\n"
     "Corrected: fn limited(x: int) -> int:\n"
     "               if x > 5:\n"
     "                   return 5\n"
     "               x"},
    {"E119", "block on the same line as its header",
     "A block cannot start on the line of its colon. Move the statements to the following lines and indent them.\n"
     "Wrong:     if x > 5: return 1\n"
     "Corrected: if x > 5:\n"
     "               return 1"},
    {"E120", "missing block",
     "No indented block follows the colon. Add at least one statement, field or setting on the next line, indented "
     "deeper.\n"
     "Wrong:     fn f(x: int) -> int:\n"
     "           x + 1\n"
     "Corrected: fn f(x: int) -> int:\n"
     "               x + 1"},
    {"E121", "inconsistent indentation",
     "The statements of a block are indented differently. Indent them equally. A tab counts as one column.\n"
     "Wrong:     fn f(x: int) -> int:\n"
     "               let y = x\n"
     "                 y + 1\n"
     "Corrected: fn f(x: int) -> int:\n"
     "               let y = x\n"
     "               y + 1"},
    {"E122", "else without if",
     "An `elif` or `else` has no matching `if`. Indent it to the same level as its `if`.\n"
     "Wrong:     if x > 5:\n"
     "               return 1\n"
     "             else:\n"
     "               return 2\n"
     "Corrected: if x > 5:\n"
     "               return 1\n"
     "           else:\n"
     "               return 2"},
    {"E123", "multiple statements on one line",
     "A line in a function body contains more than one statement. Put each statement on its own line. An expression\n"
     "continues on the next line inside brackets, or if that line starts with an operator or a dot.\n"
     "Wrong:     let y = x  y + 1\n"
     "Corrected: let y = x\n"
     "           y + 1"},
    {"E124", "operator from another language",
     "The operator is not valid here. Use `and`, `or` and `not` in conditions, `:=` to assign, `==` and `!=` to "
     "compare,\n"
     "and `AND`, `OR` and `NOT` in patterns.\n"
     "Wrong:     .where(a && !b)\n"
     "Corrected: .where(a and not b)"},
    {"E125", "single = in an expression",
     "A single `=` is not valid in an expression. Use `==` to compare, or `:` to name an argument.\n"
     "Wrong:     .where(a.kind = \"alarm\")\n"
     "Corrected: .where(a.kind == \"alarm\")"},
    {"E126", "chained comparison",
     "Comparisons cannot be chained. Write separate comparisons and combine them with `and`.\n"
     "Wrong:     .where(1 < x < 5)\n"
     "Corrected: .where(1 < x and x < 5)"},
    {"E127", "`is` without `null`",
     "`is` tests only for null and missing fields: `x is null`, `x is not null`. Use `==` or `!=` to compare values.\n"
     "Wrong:     .where(kind is \"alarm\")\n"
     "Corrected: .where(kind == \"alarm\")"},
    {"E128", "repeated clause",
     "A clause is specified twice. Merge or remove the duplicate. A step allows one `where`, one `as` and one "
     "quantifier;\n"
     "a pattern allows one `within` and one `partition by`.\n"
     "Wrong:     -> Login where ok where user == a.user as b\n"
     "Corrected: -> Login where ok and user == a.user as b"},
    {"E129", "reversed repetition range",
     "The minimum repetition count exceeds the maximum. Write T{n,m} for n to m events, T{n,} for n or more, or T{n} "
     "for exactly n.\n"
     "Wrong:     A -> B{5,2}\n"
     "Corrected: A -> B{2,5}"},
    {"E130", "missing type",
     "A field or parameter has no type. Add a colon and a type after its name.\n"
     "Wrong:     fn area(w, h):\n"
     "Corrected: fn area(w: float, h: float):"},
    {"E131", "range of a compile-time loop too large",
     "The compile-time loop has more than 10,000 iterations. Use a smaller range or a partitioned stream.\n"
     "Wrong:     for z in 1..=100000:\n"
     "Corrected: one stream with .partition_by(z)"},
    {"E132", "compile-time loops nested too deeply",
     "Compile-time loops are nested more than 10 levels deep. Reduce the nesting.\n"
     "Wrong:     eleven nested loops\n"
     "Corrected: fewer loops over larger ranges"},
    {"E133", "expanded text too large",
     "Compile-time loops expand to more than 16 MB of text in total. Use a smaller range or a shorter body.\n"
     "Wrong:     for a in 1..=9999: with a body of 5 KB\n"
     "Corrected: one stream with .partition_by(a)"},
    {"E134", "months or years used as a duration",
     "Months and years vary in length, so they are allowed only as the entire `size`, `sliding` or `offset` of an "
     "aligned\n"
     "`.window`. Elsewhere, use days.\n"
     "Wrong:     .within(1mo)\n"
     "Corrected: .within(30d)"},
    {"E149", "too many errors",
     "The file has more than 1,000 syntax errors; only the first 1,000 are shown. Check that it is a VPL program.\n"
     "Wrong:     a file that is not a VPL program\n"
     "Corrected: a VPL source file"},
};

}  // namespace varpulis::vpl
