-- Bid statistics per auction and day.
SELECT auction, date_time // 86400000 * 86400000000000 AS day_ns, count(*) AS bids,
       count(*) FILTER (price < 10000) AS low,
       count(*) FILTER (price >= 10000 AND price < 1000000) AS middle,
       count(*) FILTER (price >= 1000000) AS high,
       min(price)::DOUBLE AS lowest, max(price)::DOUBLE AS highest, avg(price) AS mean, sum(price)::DOUBLE AS total
FROM events
WHERE event_type = 'Bid'
GROUP BY ALL;
