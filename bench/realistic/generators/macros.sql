-- Values that depend only on the seed, the row number i and a salt s. DuckDB's version is pinned, and with it the hash function.
CREATE MACRO bits(i, s) AS hash(xor(i::UBIGINT, hash(s + 1000 * getvariable('seed'))));
CREATE MACRO below(i, s, n) AS (bits(i, s) >> 1)::BIGINT % n;
CREATE MACRO chance(i, s, percent) AS below(i, s, 1000) < 10 * percent;
CREATE MACRO pick(i, s, choices) AS choices[1 + below(i, s, len(choices))];
CREATE MACRO amount(i, s, n) AS below(i, s, 100 * n) / 100;
CREATE MACRO token(i, s) AS hex(bits(i, s));
CREATE MACRO filler(i, s, n) AS repeat(token(i, s), n // 16) || below(i, s, 100000);
CREATE MACRO address(i, s) AS concat('10.', below(i, s, 251), '.', below(i, s, 241), '.', below(i, s, 239));
CREATE MACRO iso(ms) AS strftime(make_timestamp((1772409600000 + ms) * 1000), '%Y-%m-%dT%H:%M:%S.%gZ');
CREATE MACRO person(i, s) AS pick(i, s, ['Amélie', 'Ben', 'Carlos', 'Dorota', 'Eero', 'Fatima', 'Jürgen', 'Mei', 'Noor', 'Søren']);
CREATE MACRO town(i, s) AS pick(i, s, ['Malmö', 'Porto', 'Łódź', '大阪', 'Portland, OR', 'Nairobi', 'Montréal', 'Graz', 'Perth']);
