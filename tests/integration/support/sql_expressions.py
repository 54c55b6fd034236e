"""Random SQL expressions without evaluation errors, each also in a form that gives Trino's result in DuckDB."""
import datetime
import re

TYPES = {"id": "BIGINT", "ts": "TIMESTAMP", "k": "VARCHAR", "i": "BIGINT", "j": "BIGINT", "x": "DOUBLE", "s": "VARCHAR", "r": "VARCHAR",
         "p": "BOOLEAN", "u": "TIMESTAMP", "w": "TIMESTAMP"}
WORDS = ["a", "ab", "Ab", "b%", "a_b", "é漢b", "x*y?", "a longer text with ab inside"]

# By type: Boolean, Integer, Float, String, Time, Duration, Money (a decimal), Calendar date. `@` stands for the qualifier of a column.
LEAVES = {
    "B": ["@p", "@p", "TRUE", "FALSE", "CAST(NULL AS BOOLEAN)"],
    "I": ["@i", "@j", "@i", "@j", "0", "2", "(-3)", "CAST(NULL AS BIGINT)"],
    "F": ["@x", "@x", "2.5e0"],
    "S": ["@s", "@r", "@s", "'ab'", "''"],
    "T": ["CAST(@u AS TIMESTAMP)", "CAST(@w AS TIMESTAMP)", "CAST(@ts AS TIMESTAMP)", "TIMESTAMP '2024-01-31 12:00:00'"],
    "D": ["(@u - @w)", "(@ts - @u)", "INTERVAL '90' MINUTE", "INTERVAL '-2' DAY"],
    "M": ["CAST(@i / 10e0 AS DECIMAL(3, 1))", "CAST(@x AS DECIMAL(4, 2))", "CAST(@j AS DECIMAL(2))", "CAST('0.07' AS DECIMAL(3, 2))"],
    "C": ["CAST(@u AS DATE)", "CAST(@w AS DATE)", "DATE '2024-02-29'"],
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
          "@u > $T", "@u >= '2024-01-31 06:00:00'", "CAST($I AS BOOLEAN)", "$M + $M > 0.3", "$M * 3 <= $M", "$M - $M = 0.1", "$C < $C",
          "$S SIMILAR TO '(a|A)_%' => {0} SIMILAR TO '(a|A)..*'", "$S NOT RLIKE 'b.' => NOT REGEXP_MATCHES({0}, 'b.')"],
    "I": ["$I + $I", "$I - $I", "$I * $I", "-$I", "$I / NULLIF($I, 0) => {0} // NULLIF({1}, 0)", "$I % NULLIF($I, 0)", "ABS($I)",
          "CASE WHEN @j <> 0 THEN $I % @j END", "SIGN($I) => SIGN({0})::BIGINT", "LENGTH($S)", "POSITION($S IN $S)", "ROUND($I, -1)",
          "CAST($F AS BIGINT) => ROUND({0})::BIGINT", "TRY_CAST($S AS BIGINT) => TRY_CAST(REPLACE({0}, '.', '!') AS BIGINT)", "DAY_OF_WEEK($T) => ISODOW({0})",
          *(f"EXTRACT({part} FROM $T)" for part in ("YEAR", "QUARTER", "MONTH", "WEEK", "DAY", "DOY", "HOUR", "MINUTE")),
          *(f"DATE_DIFF('{unit}', $T, $T) => DATE_SUB('{unit}', {{0}}, {{1}})" for unit in ("hour", "day", "month")),
          *(f"DATETIME_DIFF($T, $T, {unit}) => DATE_DIFF('{unit}', {{1}}, {{0}})" for unit in ("HOUR", "DAY", "MONTH", "QUARTER", "YEAR")),
          "TIMESTAMP_DIFF($T, $T, DAY) => DATE_SUB('day', {1}, {0})", "INSTR($S, $S)", "DAYOFYEAR($T)", "UNIX_TIMESTAMP($T) % 99 => FLOOR(EPOCH({0}))::BIGINT % 99",
          "NVL2($S, $I, $I) => IF({0} IS NULL, {2}, {1})", "DECODE($S, $S, $I, $I) => IF({0} IS NOT DISTINCT FROM {1}, {2}, {3})",
          "HOUR($T AT TIME ZONE '+05:30') => HOUR({0} + INTERVAL 330 MINUTE)"],
    "F": ["$F + $I", "$F - $F", "$F * $F", "$F / 4", "ABS($F)", "FLOOR($F)", "CEIL($F)", "ROUND($F, 1)", "SQRT(ABS($F))", "POWER($I, 2)",
          "CAST($I AS DOUBLE)", "TRUNC($F)", "LOG2(ABS($F) + 1)", "SAFE_DIVIDE($I, $I) => {0} / NULLIF({1}, 0)", "CAST($M AS FLOAT64) => {0}::DOUBLE"],
    "S": ["$S || $S", "UPPER($S)", "LOWER($S)", "SUBSTRING($S FROM 2)", "SUBSTR($S, 1, 2)", "TRIM(BOTH 'ab' FROM $S)", "LTRIM(' ' || $S)",
          "RTRIM($S, 'b')", "REPLACE($S, 'a', $S)", "REVERSE($S)", "CAST($I AS VARCHAR)", "CAST($B AS VARCHAR)", "CAST($T AS VARCHAR)",
          "SPLIT($S, 'b')[2]", "REGEXP_EXTRACT($S, '(.)b', 1) => NULLIF(REGEXP_EXTRACT({0}, '(.)b', 1), '')",
          "CAST($M AS VARCHAR)", "$S || $M", "CAST($C AS VARCHAR)", "$C || $S", "LEFT($S, 2)", "RIGHT($S, 2)", "LPAD($S, 5, 'é-')", "RPAD($S, 3, '.')",
          "CONCAT_WS('-', $S, $I, $M, $C)", "SPLIT_PART($S, 'b', 1)", "SPLIT_INDEX($S, 'b', 1) => SPLIT({0}, 'b')[2]",
          "REGEXP_REPLACE($S, '(a)(.)', '\\2\\1') => REGEXP_REPLACE({0}, '(a)(.)', '\\2\\1', 'g')",
          "DATE_FORMAT($T, 'EEE d MMM yy, hh:mm a, YYYY-ww DDD') => STRFTIME({0}, '%a %-d %b %y, %I:%M %p, %G-%V %j')",
          "DATE_FORMAT($T, '%W %e %M %Y %T') => STRFTIME({0}, '%A %-d %B %Y %H:%M:%S')", "TO_CHAR($T, 'DD.MM. HH24:MI') => STRFTIME({0}, '%d.%m. %H:%M')"],
    "T": ["$T + $D", "$T - $D", "@u + INTERVAL '1' MONTH", "$T - INTERVAL '1' YEAR", "DATE_TRUNC('week', $T)",
          "CAST($T AS DATE) => DATE_TRUNC('day', {0})", "TIMESTAMPADD(HOUR, @i, $T) => {0} + TO_HOURS(@i)",
          "TIMESTAMP_SUB($T, INTERVAL @i MINUTE) => {0} - TO_MINUTES(@i)", "TO_TIMESTAMP_LTZ(@i * 999, 3) => EPOCH_MS(@i * 999)",
          "TIMESTAMP_TRUNC($T, WEEK) => DATE_TRUNC('day', {0}) - TO_DAYS(DAYOFWEEK({0})::INT)",
          "TO_TIMESTAMP(DATE_FORMAT($T, 'ddMMyyyyHH'), 'ddMMyyyyHH') => DATE_TRUNC('hour', {0})"],
    "M": ["$M + $M", "$M - $M", "$M * $M", "-$M", "ABS($M)", "$M + 0.001", "$M * @i", "$M - @j", "$M % 0.3", "ROUND($M, 1)", "FLOOR($M)"],
    "C": ["CAST($T AS DATE)", "$C + INTERVAL '1' DAY => ({0} + INTERVAL 1 DAY)::DATE", "$C - INTERVAL '1' MONTH => ({0} - INTERVAL 1 MONTH)::DATE",
          "DATE_TRUNC('month', $C) => DATE_TRUNC('month', {0})::DATE"],
    "D": ["$T - $T", "$D + $D", "-$D", "$D * 2", "ABS($D) => GREATEST({0}, -{0})"],
}
AGGREGATES = ["COUNT(*)", "COUNT($A)", "COUNT(DISTINCT $A)", "SUM($I)", "SUM($F)", "AVG($I)", "AVG($F)", "MIN($A)", "MAX($A)", "STDDEV($F)",
              "VARIANCE($I)", "MEDIAN($F)", "BOOL_AND($B)", "BOOL_OR($B)", "COUNT_IF($B) => COUNT(*) FILTER ({0})",
              "SUM($D) => TO_SECONDS(SUM(EPOCH({0})))", "ARRAY_AGG($A) => ARRAY_AGG({0} ORDER BY id)",
              "FIRST_VALUE($A) => ANY_VALUE({0} ORDER BY id)", "LAST_VALUE($A) => ANY_VALUE({0} ORDER BY id DESC)",
              "SUM(DISTINCT $I)", "AVG(DISTINCT $F)", "VAR_POP($F)", "STDDEV_POP($I)", "MAX_BY($A, @ts) => ARG_MAX_NULL({0}, ts)",
              "MIN_BY($A, @id % 7 * 100 + @id) => ARG_MIN_NULL({0}, id % 7 * 100 + id)", "PERCENTILE_CONT($F, 0.3) => QUANTILE_CONT({0}, 0.3)",
              "REGR_SLOPE($F, @id) => NULLIF(REGR_SLOPE({0}, id), 'nan')", "REGR_INTERCEPT($F, @id) => NULLIF(REGR_INTERCEPT({0}, id), 'nan')",
              "LISTAGG($S, '; ') => STRING_AGG({0}, '; ' ORDER BY id)", "CAST(SUM($M) AS VARCHAR)", "SUM($M) > 0.3", "MAX($M) || MIN($C) => MAX({0})::VARCHAR || MIN({1})"]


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
