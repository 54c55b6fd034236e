CREATE TABLE Totals (`timestamp` TIMESTAMP(3), k INT, total INT, PRIMARY KEY (k) NOT ENFORCED, WATERMARK FOR `timestamp` AS `timestamp`);
CREATE VIEW Checked AS
SELECT q.id, COALESCE(t.total, 0) AS total
FROM Question q LEFT JOIN Totals FOR SYSTEM_TIME AS OF q.timestamp AS t ON q.k = t.k
