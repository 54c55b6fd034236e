-- Trace spans: spaces after separators, three levels of objects, variable label names, numeric arrays and occasional stack traces.
SELECT concat(
    '{"trace": "', token(i // 8, 1), token(i // 8, 2), '", "span": "s', token(i, 3), '", ',
    if(i % 8 = 0, '', concat('"parent": "s', token(i - 1, 3), '", ')),
    '"resource": {"labels": {"app.example/label-', below(i, 4, 500), '": "on", "zone": "z', below(i, 5, 4),
    '"}, "service": {"version": "1.', below(i, 6, 30), '.0", "name": "service-', below(i, 7, 40), '"}, "host": "', address(i, 8), '"}, "attributes": [',
    repeat(concat('{"key": "db.rows", "value": {"int": ', below(i, 9, 5000), '}}, '), below(i, 10, 6)),
    '{"key": "url", "value": {"string": "https:\/\/shop.example\/search?q=', person(i, 11), '"}}], "operation": "',
    pick(i, 12, ['GET /cart/{id}', 'POST /checkout', 'SELECT \"items\"', 'cache.get']), '", ',
    if(chance(i, 13, 2), concat('"stack": "TimeoutException', repeat('\n\tat example.shop.Pool.acquire(Pool.java:214)', 5 + below(i, 14, 60)), '", '), ''),
    '"timing": {"buckets": [', repeat(below(i, 15, 90) || ', ', 12), '1.5e3], "elapsed": ', below(i, 16, 9000000) / 10000,
    '}, "status": {"code": "', if(chance(i, 13, 2), 'ERROR', 'OK'), '", "retries": ', below(i, 17, 3), '}, "time": "', iso(i * 20), '"}')
FROM numbers
