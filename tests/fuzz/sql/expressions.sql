/* every form */ SELECT *, -a * (b + 1.5e3) % 2, `x y`.z[1] || 'it''s', CASE a WHEN 1 THEN NULL ELSE TRUE END,
  CAST(a AS DECIMAL(9, 2)), b::double precision, TRIM(LEADING 'x' FROM s), SUBSTRING(s FROM 1 FOR 2),
  POSITION('a' IN s), EXTRACT(HOUR FROM ts), FLOOR(ts TO DAY), TIMESTAMPDIFF(SECOND, ts, DATE '2026-01-01'), ARRAY[1]
FROM t WHERE a NOT IN (1, 2) AND s LIKE 'a!%' ESCAPE '!' OR NOT b BETWEEN 1 AND 2 OR a IS NOT DISTINCT FROM b -- end
