SET top = -1.5;
SET VARIABLE n = 2;
SET @kind = 'it''s';
SET hold = INTERVAL '1:30' MINUTE TO SECOND;
DECLARE since DATE DEFAULT '2026-03-02';
DECLARE strict DEFAULT TRUE;
SELECT $rowtime, v - $top FROM t WHERE m = @kind AND ts > $since AND $strict LIMIT $n;
SELECT * FROM t MATCH_RECOGNIZE (
  ORDER BY ts MEASURES COUNT(*) AS c PATTERN (A{$n,$n} {- B -} $C?) WITHIN $hold DEFINE A AS v > PREV(v, $n)
)
