-- One event per millisecond: of every 50, one person, three auctions and 46 bids. References go to a hot id or to a recent one,
-- which may be announced slightly later. q4 and q9 rely on auctions that last less than 4 s.
WITH rounds AS (
    SELECT i, 1772409600000 + i AS ms, i % 50 AS slot, 1000 + i // 50 AS persons, 1000 + i // 50 * 3 AS auctions,
        if(chance(i, 1, 75), persons // 100 * 100, persons + 10 - below(i, 2, least(persons - 989, 1010))) AS somebody,
        pow(10, 2 + below(i, 3, 6000000) / 1000000)::BIGINT AS price
    FROM numbers
)
SELECT CASE
    WHEN slot = 0 THEN concat(
        '{"event_type":"Person","date_time":', ms, ',"id":', persons, ',"name":"', pick(i, 4, ['Ann', 'Luis', 'Priya', 'Tom']), ' ',
        pick(i, 5, ['Baker', 'Kim', 'Novak']), '","email":"', token(i, 6), '@post.example","credit_card":"', bits(i, 7), '","city":"',
        pick(i, 8, ['Bend', 'Nampa', 'Oakland', 'Reno', 'Provo', 'Yakima']), '","state":"', pick(i, 8, ['OR', 'ID', 'CA', 'NV', 'UT', 'WA']),
        '","extra":"', filler(i, 9, 112), '"}')
    WHEN slot <= 3 THEN concat(
        '{"event_type":"Auction","date_time":', ms, ',"id":', auctions + slot - 1, ',"item_name":"', token(i, 4), '","description":"', filler(i, 5, 64),
        '","initial_bid":', price, ',"reserve":', 2 * price, ',"expires":', ms + 1 + below(i, 6, 3400), ',"seller":', somebody,
        ',"category":', 10 + below(i, 7, 5), ',"extra":"', filler(i, 9, 368), '"}')
    ELSE concat(
        '{"event_type":"Bid","date_time":', ms, ',"auction":', if(chance(i, 4, 50), auctions // 100 * 100, auctions + 12 - below(i, 5, 110)),
        ',"bidder":', somebody, ',"price":', price, ',"channel":"', pick(i, 6, ['site', 'mobile', 'partner', 'mail']),
        '","url":"https://bids.example/lot/', token(i, 7), '","extra":"', filler(i, 9, 64), '"}')
    END
FROM rounds
