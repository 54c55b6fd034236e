-- A help desk export: every cell quoted, CRLF line ends, and free text of several lines before the columns that are read.
SELECT 'T-' || i AS ticket, pick(i, 1, ['Cannot sign in', 'Invoice "March" is wrong', 'Не работает оплата', '配送が遅れています', 'Refund, please']) AS subject,
    concat('Hello,', chr(10), repeat(pick(i, 2, ['the page says "try again later", but nothing changes. ', 'I was charged twice for the same order. ',
                                                 'la livraison prévue hier n''est pas arrivée. ']), 1 + below(i, 3, 8)), chr(10), person(i, 4)) AS body,
    person(i, 4) AS customer, town(i, 5) AS town, concat('{"plan": "team", "seats": ', below(i, 6, 200), '}') AS custom,
    pick(i, 7, ['mail', 'chat', 'phone']) AS channel, 'queue-' || below(i, 8, 20) AS queue, iso(i * 100) AS time, below(i, 9, 12) AS replies,
    amount(i, 10, 600) AS waited, chance(i, 11, 70) AS solved, if(chance(i, 12, 3), 'urgent', pick(i, 13, ['low', 'normal', 'high'])) AS priority
FROM numbers
