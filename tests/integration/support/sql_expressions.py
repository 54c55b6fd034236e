"""Random SQL expressions without evaluation errors, each also in a form that gives Trino's result in DuckDB."""
import datetime
import re

TYPES = {"id": "BIGINT", "ts": "TIMESTAMP", "k": "VARCHAR", "i": "BIGINT", "j": "BIGINT", "x": "DOUBLE", "s": "VARCHAR", "r": "VARCHAR",
         "p": "BOOLEAN", "u": "TIMESTAMP", "w": "TIMESTAMP"}
WORDS = ["a", "ab", "Ab", "b%", "a_b", "é漢b", "x*y?", "a longer text with ab inside"]

# By type: Boolean, Integer, Float, String, Time, Duration. `@` stands for the qualifier of a column.
LEAVES = {
    "B": ["@p", "@p", "TRUE", "FALSE", "CAST(NULL AS BOOLEAN)"],
    "I": ["@i", "@j", "@i", "@j", "0", "2", "(-3)", "CAST(NULL AS BIGINT)"],
    "F": ["@x", "@x", "2.5e0"],
    "S": ["@s", "@r", "@s", "'ab'", "''"],
    "T": ["CAST(@u AS TIMESTAMP)", "CAST(@w AS TIMESTAMP)", "CAST(@ts AS TIMESTAMP)", "TIMESTAMP '2024-01-31 12:00:00'"],
    "D": ["(@u - @w)", "(@ts - @u)", "INTERVAL '90' MINUTE", "INTERVAL '-2' DAY"],
}
# `$` and a type is an operand; `$A` is any one type. After ` => ` follows DuckDB's form, with the operands by number.
GENERIC = ["CASE WHEN $B THEN $A END", "CASE WHEN $B THEN $A WHEN $B THEN $A ELSE $A END", "CASE $I WHEN $I THEN $A WHEN 2 THEN $A ELSE $A END",
           "COALESCE($A, $A)", "NULLIF($A, $A)", "IF($B, $A, $A)",
           *(f"{f}($A, $A) => CASE WHEN {{0}} IS NOT NULL AND {{1}} IS NOT NULL THEN {f}({{0}}, {{1}}) END" for f in ("LEAST", "GREATEST"))]
FORMS = {
    "B": [*(f"$A {op} $A" for op in ("=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM")), "$I < $F", "$B AND $B", "$B OR $B", "$B AND $B AND $B",
          "NOT $B", "$A IS NULL", "$B IS NOT TRUE", "$B IS FALSE", "$A BETWEEN $A AND $A", "$A NOT IN ($A, $A)", "$I NOT IN (1, NULL)",
          "$I IN (-4, -2, 0, 1, 3, 5, 7, 8)", "$S NOT IN ('a', 'ab')", "$S LIKE '%b'", "$S LIKE $S", "$S LIKE '__b'", "$S ILIKE 'A%'",
          "$S LIKE '%!%' ESCAPE '!'", "STARTS_WITH($S, $S)", "REGEXP_LIKE($S, '^a.') => REGEXP_MATCHES({0}, '^a.')", "@u <= @w + INTERVAL '1' DAY",
          "@u > $T", "@u >= '2024-01-31 06:00:00'", "CAST($I AS BOOLEAN)"],
    "I": ["$I + $I", "$I - $I", "$I * $I", "-$I", "$I / NULLIF($I, 0) => {0} // NULLIF({1}, 0)", "$I % NULLIF($I, 0)", "ABS($I)",
          "CASE WHEN @j <> 0 THEN $I % @j END", "SIGN($I) => SIGN({0})::BIGINT", "LENGTH($S)", "POSITION($S IN $S)", "ROUND($I, -1)",
          "CAST($F AS BIGINT) => ROUND({0})::BIGINT", "TRY_CAST($S AS BIGINT)", "DAY_OF_WEEK($T) => ISODOW({0})",
          *(f"EXTRACT({part} FROM $T)" for part in ("YEAR", "QUARTER", "MONTH", "WEEK", "DAY", "DOY", "HOUR", "MINUTE")),
          *(f"DATE_DIFF('{unit}', $T, $T) => DATE_SUB('{unit}', {{0}}, {{1}})" for unit in ("hour", "day", "month"))],
    "F": ["$F + $I", "$F - $F", "$F * $F", "$F / 4", "ABS($F)", "FLOOR($F)", "CEIL($F)", "ROUND($F, 1)", "SQRT(ABS($F))", "POWER($I, 2)",
          "CAST($I AS DOUBLE)"],
    "S": ["$S || $S", "UPPER($S)", "LOWER($S)", "SUBSTRING($S FROM 2)", "SUBSTR($S, 1, 2)", "TRIM(BOTH 'ab' FROM $S)", "LTRIM(' ' || $S)",
          "RTRIM($S, 'b')", "REPLACE($S, 'a', $S)", "REVERSE($S)", "CAST($I AS VARCHAR)", "CAST($B AS VARCHAR)", "CAST($T AS VARCHAR)",
          "SPLIT($S, 'b')[2]", "REGEXP_EXTRACT($S, '(.)b', 1) => NULLIF(REGEXP_EXTRACT({0}, '(.)b', 1), '')"],
    "T": ["$T + $D", "$T - $D", "@u + INTERVAL '1' MONTH", "$T - INTERVAL '1' YEAR", "DATE_TRUNC('week', $T)",
          "CAST($T AS DATE) => DATE_TRUNC('day', {0})", "TIMESTAMPADD(HOUR, @i, $T) => {0} + TO_HOURS(@i)"],
    "D": ["$T - $T", "$D + $D", "-$D", "$D * 2", "ABS($D) => GREATEST({0}, -{0})"],
}
AGGREGATES = ["COUNT(*)", "COUNT($A)", "COUNT(DISTINCT $A)", "SUM($I)", "SUM($F)", "AVG($I)", "AVG($F)", "MIN($A)", "MAX($A)", "STDDEV($F)",
              "VARIANCE($I)", "MEDIAN($F)", "BOOL_AND($B)", "BOOL_OR($B)", "COUNT_IF($B) => COUNT(*) FILTER ({0})",
              "SUM($D) => TO_SECONDS(SUM(EPOCH({0})))", "ARRAY_AGG($A) => ARRAY_AGG({0} ORDER BY id)",
              "FIRST_VALUE($A) => ANY_VALUE({0} ORDER BY id)", "LAST_VALUE($A) => ANY_VALUE({0} ORDER BY id DESC)"]


def fill(chance, form, depth):
    ours, _, theirs = form.replace("$A", "$" + chance.choice("BIFSTD")).partition(" => ")
    operands = [expression(chance, kind, depth) for kind in re.findall(r"\$(.)", ours)]
    ours = re.sub(r"\$.", "{}", ours)
    return tuple(f"({text.format(*(each[side] for each in operands))})" for side, text in enumerate([ours, theirs or ours]))


def expression(chance, kind, depth):
    """The texts for Varpulis and for DuckDB."""
    if depth == 0 or chance.random() < 0.2:
        ours = theirs = chance.choice(LEAVES[kind])
    else:
        form = chance.choice(GENERIC).replace("$A", "$" + kind) if chance.random() < 0.2 else chance.choice(FORMS[kind])
        ours, theirs = fill(chance, form, depth - 1)
    # DuckDB's LEAST and GREATEST compare the days of intervals first, so that 1 day exceeds 25 hours.
    return ours, f"TO_SECONDS(EPOCH({theirs}))" if kind == "D" else theirs


def make_rows(chance, count):
    def time(minutes):
        return (datetime.datetime(2024, 1, 31) + datetime.timedelta(minutes=minutes)).isoformat()

    rows, absent = [], chance.choice([0, 0.2, 0.6])
    for number in range(count):
        row = {"k": chance.choice("gh"), "i": chance.randint(-9, 9), "j": chance.randint(-1, 2), "x": chance.randint(-20, 20) / 4,
               "s": chance.choice(WORDS), "r": chance.choice(WORDS), "p": chance.random() < 0.5,
               "u": time(chance.randint(-9, 9) * 450), "w": time(chance.randint(-90, 90) * 720)}
        row = {name: None if number > 0 and chance.random() < absent else value for name, value in row.items()}
        rows.append({"id": number, "ts": time(number)} | {name: value for name, value in row.items() if value is not None or chance.random() < 0.5})
    return rows
