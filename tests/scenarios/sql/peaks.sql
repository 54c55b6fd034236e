CREATE VIEW Peaks AS
SELECT * FROM Reading MATCH_RECOGNIZE (
  PARTITION BY machine
  ORDER BY timestamp
  MEASURES LOW.celsius AS low, LAST(UP.celsius) AS peak, COUNT(UP.*) AS rises
  PATTERN (LOW UP+ DOWN) WITHIN INTERVAL '10' MINUTE
  DEFINE UP AS celsius > PREV(celsius), DOWN AS celsius < PREV(celsius)
)
