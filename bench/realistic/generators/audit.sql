-- A cloud audit log: nested objects, optional members, escapes, and four key orders.
WITH members AS (
    SELECT i,
        concat('"time":"', iso(i * 50 + below(i, 1, 50)), '"') AS stamp,
        concat('"id":"', token(i, 2), '-', token(i, 3), '","schema":"2.4","trace":', if(chance(i, 4, 20), '"' || token(i, 5) || '"', 'null')) AS ids,
        concat('"user":{"principal":"', token(i, 6), '","account":"account-', below(i, 7, 30), '",',
               if(chance(i, 8, 60), concat('"session":{"role":{"name":"deployer","path":"/organization/platform/roles/', below(i, 9, 25),
                                           '"},"started":"', iso(-below(i, 10, 3600000)), '","mfa":', chance(i, 11, 40), '},'), ''),
               '"name":"', if(chance(i, 12, 0.5), 'admin', person(i, 13) || below(i, 14, 50)), '","groups":["staff","team-', below(i, 15, 9), '"]}') AS who,
        concat('"action":"', pick(i, 16, ['ReadBlob', 'WriteBlob', 'StartMachine', 'RunQuery', 'GrantPermission', 'SignIn']),
               '","service":"', pick(i, 17, ['blobs', 'machines', 'warehouse', 'access']), '.platform.example","zone":"europe-', below(i, 18, 6),
               '","mutating":', chance(i, 19, 30)) AS what,
        concat('"address":"', address(i, 20), '","agent":"',
               pick(i, 21, ['Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0',
                            'platform-sdk/4.18.2 (python 3.12.4; linux 6.8.0; aarch64) retries/adaptive transport/http2']),
               '","geo":{"town":"', town(i, 22), '","position":[', amount(i, 23, 90), ',', amount(i, 24, 180), ']}') AS origin,
        concat('"request":', CASE below(i, 25, 4)
            WHEN 0 THEN concat('{"query":"select \"name\"\n\tfrom \"caf\u00e9s\" limit ', below(i, 26, 500), '","tool":"D:\\bin\\export.exe"}')
            WHEN 1 THEN concat('{"machines":[', repeat('{"size":"large","disks":[64,512]},', below(i, 26, 4)), '{"size":"small"}],"force":false}')
            ELSE concat('{"container":"archive-', below(i, 26, 300), '","path":"résumés/', token(i, 27), '.pdf","range":{"from":0,"to":65535}}') END) AS request,
        concat(if(chance(i, 28, 5), '"error":{"code":"Forbidden","text":"The role \"deployer\" lacks a permission"},', ''),
               '"result":{"status":', if(chance(i, 28, 5), 403, 200), ',"millis":', amount(i, 29, 300), ',"bytes":', below(i, 30, 900000), '}') AS outcome,
        concat('"targets":[', repeat(concat('{"kind":"project","path":"/organization/projects/', token(i, 31), '"},'), 1 + below(i, 32, 3)),
               '{"kind":"organization","path":"/organization"}],"signature":"', filler(i, 33, 48), '",',
               '"policy":{"decision":"evaluated","rules":["require-encryption","restrict-regions"],"revision":', below(i, 36, 90),
               '},"retention":{"class":"standard","days":365}',
               if(chance(i, 34, 80), ',"transport":{"protocol":"TLSv1.3","suite":"TLS_CHACHA20_POLY1305_SHA256","resumed":false}', '')) AS rest
    FROM numbers
)
SELECT '{' || CASE below(i, 35, 4)
    WHEN 0 THEN concat_ws(',', stamp, ids, who, what, origin, request, outcome, rest)
    WHEN 1 THEN concat_ws(',', what, origin, ids, request, outcome, rest, stamp, who)
    WHEN 2 THEN concat_ws(',', ids, stamp, what, request, who, origin, rest, outcome)
    ELSE concat_ws(',', who, stamp, origin, what, outcome, request, ids, rest) END || '}'
FROM members
