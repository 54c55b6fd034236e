-- Shop orders: 40 columns with accents, empty cells, and quoted commas, quotes and line breaks.
SELECT iso(i * 20 + below(i, 1, 20)) AS time, 5000000 + i AS order_id, 'c' || filler(i, 2, 32) AS cart, below(i, 3, 2000000) AS buyer_id,
    person(i, 4) || ' ' || pick(i, 5, ['García', 'Smith', 'Nováková', 'Okafor']) AS buyer, concat('buyer', below(i, 3, 2000000), '@post.example') AS email,
    pick(i, 6, ['basic', 'silver', 'gold']) AS loyalty, pick(i, 7, ['SE', 'PT', 'PL', 'JP', 'CA']) AS country, town(i, 8) AS town,
    pick(i, 9, ['Große Allee ', 'Harbour Road ', 'Calle Mayor, ']) || below(i, 10, 200) AS street, 10000 + below(i, 11, 89999) AS postcode,
    below(i, 12, 9000000) / 100000 AS latitude, below(i, 13, 18000000) / 100000 AS longitude, 'shop-' || below(i, 14, 50) AS shop,
    pick(i, 15, ['search', 'newsletter', 'direct']) AS referrer, pick(i, 16, ['Android', 'iOS', 'Windows']) AS platform, address(i, 17) AS address,
    'A-' || below(i, 18, 900000) AS article_id, pick(i, 19, ['Tablet 11"', 'Café grinder', 'Rain jacket', 'Headphones', 'Tent']) AS article,
    pick(i, 20, ['home', 'sports', 'computers']) AS department, pick(i, 21, ['Fjäll', 'Acme', 'Lumière']) AS maker, 1 + below(i, 22, 9) AS units,
    amount(i, 23, 500) AS price, amount(i, 24, 20) AS rebate, amount(i, 25, 90) AS vat, amount(i, 26, 15) AS postage, amount(i, 27, 2500) AS total,
    pick(i, 28, ['EUR', 'SEK', 'CAD']) AS currency, pick(i, 29, ['credit', 'debit', 'voucher']) AS paid_by,
    if(chance(i, 30, 1), 'refunded', pick(i, 31, ['open', 'packed', 'delivered'])) AS status, if(chance(i, 32, 30), 'AUTUMN10', NULL) AS promotion,
    chance(i, 33, 15) AS wrapped, below(i, 34, 20000) AS grams, 'depot-' || below(i, 35, 8) AS depot, pick(i, 36, ['van', 'locker', 'courier']) AS delivery,
    'P' || token(i, 37) AS parcel, below(i, 38, 10) AS lead_days, nullif(below(i, 39, 6), 0) AS stars, amount(i, 40, 1) AS risk,
    if(chance(i, 41, 15), pick(i, 42, ['If absent, try next door', 'Marked "fragile"', 'Call first', 'Rear entrance' || chr(10) || 'Floor 2']), NULL) AS remark
FROM numbers
