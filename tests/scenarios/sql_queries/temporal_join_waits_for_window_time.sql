CREATE VIEW Sums AS
SELECT k, window_time AS t, SUM(v) AS total
FROM TABLE(TUMBLE(TABLE Payment, DESCRIPTOR(`timestamp`), INTERVAL '10' SECOND))
GROUP BY k, window_start, window_end, window_time;
CREATE VIEW Totals AS
SELECT k, SUM(total) OVER (PARTITION BY k ORDER BY t RANGE INTERVAL '10' SECOND PRECEDING) AS total FROM Sums
