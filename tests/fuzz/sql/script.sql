SET 'parallelism.default' = '2';
USE CATALOG shop;
CREATE TEMPORARY TABLE IF NOT EXISTS shop.web.orders (
  id BIGINT NOT NULL COMMENT 'number', total DECIMAL(9, 2), tags ARRAY<STRING>, extra MAP<STRING, ROW<a INT, b TIME(3)>>,
  sent TIMESTAMP(3) WITH LOCAL TIME ZONE, place BIGINT METADATA FROM 'offset' VIRTUAL, twice AS total * 2,
  WATERMARK FOR sent AS sent - INTERVAL '5' SECOND, CONSTRAINT k PRIMARY KEY (id) NOT ENFORCED
) DISTRIBUTED BY HASH (id) INTO 4 BUCKETS WITH (
  'connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = 'broker:9092', 'format' = 'csv',
  'scan.startup.mode' = 'timestamp', 'scan.startup.timestamp-millis' = '1000',
  'properties.sasl.jaas.config' = 'PlainLoginModule required username="a" password=''b'';'
);
CREATE TABLE copies WITH ('connector' = 'filesystem', 'path' = 'file:///out', 'format' = 'json')
LIKE orders (EXCLUDING ALL INCLUDING GENERATED);
CREATE TABLE sums (id BIGINT, tag STRING, PRIMARY KEY (id, tag) NOT ENFORCED) WITH (
  'connector' = 'upsert-kafka', 'topic' = 'sums', 'properties.bootstrap.servers' = 'broker:9092', 'value.format' = 'json');
EXECUTE STATEMENT SET BEGIN
INSERT INTO copies (id, total) SELECT id, twice FROM orders /*+ OPTIONS('a' = 'b') */;
INSERT INTO sums SELECT id, 'x' FROM copies;
INSERT INTO sums (SELECT id, tags[1] FROM orders);
END;
CREATE TABLE large AS SELECT id FROM orders WHERE total > 9;
DROP TABLE IF EXISTS large;
