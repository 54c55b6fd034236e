"""Flink SQL scripts: tables, INSERT, connectors and ignored statements.   usage: sql_scripts_test.py PROGRAM"""
import json
import pathlib
import socket
import subprocess
import unittest

from api import Api
from kafka_broker import IS_HERE, MISSING, KafkaReader
from program import Program, assert_names, main, terminate
from table_topics import START_MS, Topics
from waiting import wait_until

TRIPS = """van,km,ts
007,3,2026-05-04 08:00:10
012,10,2026-05-04 08:01:30
007,4,2026-05-04 08:00:40
"""
COLUMNS = "van STRING, km DOUBLE, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '10' SECOND"
TABLE = f"CREATE TABLE trips ({COLUMNS});\n"
PER_MINUTE = "SELECT van, SUM(km) / 2 FROM trips GROUP BY van, TUMBLE(ts, INTERVAL '1' MINUTE);\n"
PASSWORD = "hunter2-of-the-broker"
LOGIN = f"""'properties.security.protocol' = 'SASL_PLAINTEXT', 'properties.sasl.mechanism' = 'PLAIN',
  'properties.sasl.jaas.config' = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="{PASSWORD}";'"""

# A script with § at the position of its only error, the code, and a part of the message or hint.
ERRORS = [
    ("CREATE TABLE t (a §STRNG); SELECT a FROM t", "E270", "a type"),
    ("CREATE TABLE t (a INT §b INT); SELECT a FROM t", "E270", "`,` or `)`"),
    ("CREATE TABLE t (a INT) WITH (§'port' = 1); SELECT a FROM t", "E270", "single quotes"),
    ("§BEGIN STATEMENT SET; INSERT INTO u SELECT a FROM t;", "E270", "END"),
    ("USE shop §SELECT a FROM t", "E270", "`;`"),
    ("CREATE §FUNCTION f AS 'com.shop.F'; SELECT a FROM t", "E271", "`fn`"),
    ("§INSERT OVERWRITE u SELECT a FROM t", "E271", "INSERT INTO"),
    ("INSERT INTO u §PARTITION (day = 'x') SELECT a FROM t", "E271", "partition columns"),
    ("INSERT INTO u §VALUES (1)", "E271", "CSV"),
    ("SET §'table.local-time-zone' = 'Asia/Tokyo'; SELECT a FROM t", "E271", "--time-zone"),
    ("SET §'table.exec.state.ttl' = '1 h'; SELECT a FROM t", "E271", "wall clock"),
    ("CREATE TABLE t (a TIMESTAMP, WATERMARK FOR a AS §a + INTERVAL '1' SECOND); SELECT a FROM t", "E271", "a - INTERVAL"),
    ("INSERT INTO §t SELECT a FROM t", "E271", "read before it is written"),
    ("INSERT INTO u SELECT a FROM t; INSERT INTO §u SELECT b FROM t; SELECT a FROM u", "E271", "UNION ALL"),
    ("CREATE TABLE t (a INT, PRIMARY KEY (§b)); SELECT a FROM t", "E272", "`b`"),
    ("CREATE TABLE t (a AS §b, b AS 1); SELECT a FROM t", "E272", "earlier computed"),
    ("CREATE TABLE t (a INT); SELECT §b FROM t", "E272", "`b`"),
    ("CREATE TABLE t LIKE §u; SELECT a FROM t", "E272", "`u`"),
    ("CREATE TABLE u (a INT, b AS a); INSERT INTO u (§b) SELECT a FROM t", "E272", "computed"),
    ("CREATE TABLE u (a INT, b INT); INSERT INTO §u SELECT a FROM t", "E273", "2 columns: a, b"),
    ("CREATE TABLE t (a INT, §a INT); SELECT a FROM t", "E273", "twice"),
    ("CREATE TABLE t (a INT); CREATE VIEW §T AS SELECT a FROM u", "E273", "twice"),
    ("CREATE VIEW v AS SELECT a FROM t; INSERT INTO §v SELECT a FROM t", "E273", "view"),
    ("CREATE TABLE shop.t (a INT); SELECT a FROM depot.§t", "E273", "`shop.t` and `depot.t`"),
    ("CREATE TABLE x.db.t (a INT); CREATE TABLE IF NOT EXISTS y.db.§t (b INT); SELECT a FROM t", "E273", "one table"),
    ("CREATE TABLE t (a INT§)", "E273", "no query"),
    ("§ANALYZE TABLE t COMPUTE STATISTICS", "E270", "SELECT"),
]


def kafka(port, topic, more="", connector="kafka"):
    return (f"WITH ('connector' = '{connector}', 'topic' = '{topic}', 'properties.bootstrap.servers' = '127.0.0.1:{port}', "
            f"'value.format' = 'json'{more and ', '}{more});\n")


def without_times(rows):
    return [{name: value for name, value in row.items() if name != "timestamp"} for row in rows]


class Scripts(Program):
    def run_on(self, script, data=TRIPS, name="trips.csv", *options):
        done = self.run_program("run", self.path("job.sql", script), self.path(name, data), *options)
        return without_times(map(json.loads, done.stdout.splitlines())), done.stderr

    def check(self, script, code=0):
        done = self.run_program("check", self.path("job.sql", script), code=code)
        return done.stdout + done.stderr

    def serve(self, script, *options):
        """Runs the script on its connectors."""
        self.path("job.sql", script)
        with open(self.path("log"), "w") as log:
            process = subprocess.Popen([self.program, "run", "job.sql", *options], stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.folder.name)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def text(self, name):
        path = pathlib.Path(self.path(name))
        return path.read_text() if path.exists() else ""


class Files(Scripts):
    def test_a_job_with_types_a_watermark_and_a_sink(self):
        rows, _ = self.run_on(f"{TABLE}CREATE TABLE halves (id STRING, half DOUBLE) WITH ('connector' = 'print');\nINSERT INTO halves {PER_MINUTE}")
        self.assertEqual(rows, [{"event_type": "halves", "id": "007", "half": 3.5}, {"event_type": "halves", "id": "012", "half": 5}])

    def test_a_computed_time_column(self):
        script = ("CREATE TABLE trips (van STRING, km DOUBLE, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts);\n"
                  f"INSERT INTO halves (van, half) {PER_MINUTE}")
        data = "".join(json.dumps({"van": "a", "km": km, "ms": 1_777_881_600_000 + ms}) + "\n" for km, ms in [(1, 0), (9, 60_000), (2, 59_999)])
        self.assertEqual([row["half"] for row in self.run_on(script, data, "trips.jsonl")[0]], [1.5, 4.5])

    def test_values_have_the_declared_types(self):
        script = """CREATE TABLE t (code VARCHAR(2) NOT NULL COMMENT 'c', n INT, x DOUBLE, ok BOOLEAN NULL, tags ARRAY<STRING NOT NULL>,
          pos ROW<lat DOUBLE 'north', `more` MAP<STRING, ROW(a INT, b TIME(3))>>, gap INTERVAL DAY(2) TO SECOND(3), old INT ARRAY,
          half AS x / 2, quarter AS half / 2, lat AS pos.lat, place BIGINT METADATA FROM 'offset' VIRTUAL,
          CONSTRAINT k PRIMARY KEY (code) NOT ENFORCED) COMMENT 't' DISTRIBUTED BY HASH (n) INTO 2 BUCKETS PARTITIONED BY (n);
          SELECT code, n + 1 AS m, ok, tags[1] AS tag, quarter, lat, place, gap FROM t"""
        record = {"code": 403, "n": "7", "x": 3, "ok": "true", "tags": ["a"], "pos": {"lat": 1.5}, "place": 4, "other": 1}
        self.assertEqual(self.run_on(script, json.dumps(record), "t.jsonl")[0],
                         [{"event_type": "Query", "code": "403", "m": 8, "ok": True, "tag": "a", "quarter": 0.75, "lat": 1.5, "place": 4, "gap": None}])

    def test_a_csv_file_without_a_header_has_the_declared_columns(self):
        rows, _ = self.run_on("CREATE TABLE t (code STRING, twice AS n * 2, n INT); SELECT * FROM t", "1.10,2\n1.20,3\n", "t.csv")
        self.assertEqual([(row["code"], row["twice"]) for row in rows], [("1.10", 4), ("1.20", 6)])

    def test_statement_sets(self):
        inserts = "INSERT INTO far SELECT km FROM trips WHERE km > 5; INSERT INTO near (n) (SELECT km FROM trips WHERE km < 4);"
        for script in (f"EXECUTE STATEMENT SET BEGIN {inserts} END;", f"BEGIN STATEMENT SET; {inserts} END", f"EXECUTE {inserts}"):
            self.assertEqual(self.run_on(script)[0], [{"event_type": "near", "n": 3}, {"event_type": "far", "km": 10}])

    def test_several_inserts_into_one_table(self):
        rows, _ = self.run_on(f"""{TABLE}CREATE TABLE notes (n BIGINT, why STRING, shown AS n + 1);
          INSERT INTO notes SELECT km, 1 FROM trips WHERE km > 5; INSERT INTO shop.NOTES (N) SELECT km FROM trips WHERE km < 4""")
        self.assertEqual(rows, [{"event_type": "notes", "n": 3, "why": None}, {"event_type": "notes", "n": 10, "why": "1"}])

    def test_an_insert_keeps_the_order_of_its_query(self):
        rows, _ = self.run_on(f"{TABLE}CREATE TABLE u (n INT); INSERT INTO u WITH u AS (SELECT km FROM trips) SELECT km FROM u ORDER BY km DESC")
        self.assertEqual([row["n"] for row in rows], [10, 4, 3])

    def test_a_table_that_is_written_and_read(self):
        rows, said = self.run_on(f"""{TABLE}CREATE TABLE legs (at_time TIMESTAMP(3), n INT, twice AS n * 2, WATERMARK FOR at_time AS at_time) {kafka(1, "legs")}
          INSERT INTO legs SELECT ts, km FROM trips; SELECT SUM(twice) AS total FROM legs GROUP BY TUMBLE(at_time, INTERVAL '1' MINUTE)""")
        self.assertEqual(rows, [{"event_type": "Query", "total": 14}, {"event_type": "Query", "total": 20}])
        assert_names(said, "`legs`", "only the rows that this script inserts")

    def test_like_and_as_select(self):
        rows, _ = self.run_on(f"""CREATE TABLE base (van STRING, km DOUBLE, miles AS km / 2) {kafka(1, "base")}
          CREATE TABLE trips (ts TIMESTAMP(3), miles AS km / 4) LIKE base (EXCLUDING ALL OVERWRITING GENERATED);
          CREATE TABLE IF NOT EXISTS trips (other INT);
          CREATE TABLE far WITH ('connector' = 'blackhole') AS SELECT van, miles FROM trips WHERE km > 5""")
        self.assertEqual(rows, [{"event_type": "far", "van": "012", "miles": 2.5}])

    def test_ignored_parts_get_notes(self):
        script = """ADD JAR '/opt/kafka.jar'; SET 'parallelism.default' = '4'; SET 'table.local-time-zone' = 'UTC'; RESET;
          CREATE CATALOG c WITH ('type' = 'hive'); USE CATALOG c; DROP TABLE IF EXISTS trips; SHOW TABLES;
          CREATE TABLE c.db.trips (km INT) WITH ('connector' = 'datagen');
          CREATE TEMPORARY VIEW far COMMENT 'long' AS SELECT km FROM db.trips /*+ OPTIONS('rows-per-second' = '1') */ WHERE km > 5"""
        rows, said = self.run_on(script)
        self.assertEqual(rows, [{"event_type": "far", "km": 10}])
        assert_names(said, "ADD JAR", "SET 'parallelism.default'", "USE", "DROP")
        assert_names(said, "'datagen'", "`trips`")
        assert_names(said, "ignoring", "OPTIONS")
        self.assertNotIn("warning", said)

    def test_declared_and_undeclared_tables_mix(self):
        self.check(f"{TABLE}SELECT km FROM trips; SELECT a FROM other")

    def test_files_replace_all_connectors(self):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            port = listener.getsockname()[1]
            script = (f"CREATE TABLE trips ({COLUMNS}) {kafka(port, 'trips')}CREATE TABLE halves (van STRING, half DOUBLE) {kafka(port, 'halves')}"
                      "CREATE TABLE kept (km INT) WITH ('connector' = 'filesystem', 'path' = 'kept.jsonl', 'format' = 'json');"
                      f"INSERT INTO halves {PER_MINUTE}INSERT INTO kept SELECT km FROM trips")
            for options in ([], ["--state-dir", "state"], ["--order", "time"]):
                rows, said = self.run_on(script, TRIPS, "trips.csv", *options)
                self.assertEqual([row["half"] for row in rows if "half" in row], [3.5, 5])
                self.assertIn("replace the connectors", said)
            listener.setblocking(False)
            self.assertRaises(BlockingIOError, listener.accept)
        self.assertFalse(pathlib.Path(self.path("kept.jsonl")).exists())

    def test_errors(self):
        for marked, code, words in ERRORS:
            with self.subTest(marked):
                done = self.run_program("check", self.path("job.sql", marked.replace("§", "")), "--format", "json", code=1)
                [found] = [each for each in json.loads(done.stdout) if each["severity"] == "error"]
                self.assertEqual((found["code"], found["column"]), (code, marked.index("§") + 1), found)
                self.assertIn(words, f"{found['message']} {found.get('help')}")

    def test_computed_columns_cannot_grow_exponentially(self):
        columns = ", ".join(f"c{i + 1} AS c{i} + c{i}" for i in range(60))
        self.assertIn("E274", self.check(f"CREATE TABLE t (c0 INT, {columns}); SELECT c0 FROM t", code=1))

    def test_vpl_may_start_with_these_words(self):
        for name in ("reset", "add", "execute", "load"):
            self.run_program("check", self.path("rules.vpl", f"{name}(1)\nfn {name}(x: int) -> int:\n    return x\nstream S = T .emit()\n"))
        self.check("stream S = T .emit()\n")


class Connectors(Scripts):
    def test_options_without_a_counterpart(self):
        said = self.check(f"""CREATE TABLE a (n INT) {kafka(1, "a", "'scan.topic-partition-discovery.interval' = '1s', 'sink.parallelism' = '2'")}
          CREATE TABLE b (n INT) {kafka(1, "b;c")}
          CREATE TABLE c (n INT) WITH ('connector' = 'filesystem', 'path' = 's3://bucket/c', 'format' = 'json');
          CREATE TABLE d (n INT, epoch INT METADATA FROM 'leader-epoch') {kafka(1, "d")}
          INSERT INTO c SELECT n FROM a; SELECT n FROM b; SELECT epoch FROM d""")
        assert_names(said, "`a`", "'scan.topic-partition-discovery.interval', 'sink.parallelism'")
        assert_names(said, "`b`", "list of topics")
        assert_names(said, "`c`", "printed", "'s3'")
        assert_names(said, "`epoch`", "NULL")

    def test_a_topic_cannot_feed_another_table(self):
        self.assertIn("rename `b`", self.check(f"CREATE TABLE a (n INT) {kafka(1, 'shop.b')}SELECT n FROM a; SELECT n FROM b", code=1))

    def test_diagnostics_hide_passwords(self):
        for options in (LOGIN, f"'password' = '{PASSWORD}'", f"'url' = 'jdbc:mysql://ann:{PASSWORD}@db/shop'", f"'password' = \"{PASSWORD}\"",
                        f"'avro-confluent.basic-auth.user-info' = 'ann:{PASSWORD}'", f"'s3.secret-key'='{PASSWORD}'"):
            script = f"CREATE TABLE t (a STRNG) {kafka(1, 't', options)}".replace("\n", " ")
            for text, name in ((script, "job.sql"), (f'import "job.sql"\n#sql|{script}\n', "job.vpl"), (f"ANALYZE {script}", "job.sql")):
                done = self.run_program("check", self.path(name, text), code=1)
                self.assertIn("***", done.stdout + done.stderr)
                self.assertNotIn(PASSWORD, done.stdout + done.stderr)
        explained = self.run_program("explain", self.path("job.sql", f"CREATE TABLE t (a INT) {kafka(1, 't', LOGIN)}SELECT a FROM t"))
        self.assertIn("input t", explained.stdout)
        self.assertNotIn(PASSWORD, explained.stdout + explained.stderr)

    def test_from_a_directory_to_a_directory_and_its_replay(self):
        for name in ("in", "out"):
            pathlib.Path(self.path(name)).mkdir()
        self.path("in/part-7", "007;3;2026-05-04 08:00:10\n012;10;2026-05-04 08:01:30.5\n")
        process = self.serve(f"""-- 'password' = '{PASSWORD}'
          CREATE TABLE trips (van STRING, km DOUBLE, ts TIMESTAMP(3))
          WITH ('connector' = 'filesystem', 'path' = 'file://{self.path("in")}', 'format' = 'csv', 'csv.field-delimiter' = ';');
          CREATE TABLE copies WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'json') LIKE trips (EXCLUDING OPTIONS);
          INSERT INTO copies SELECT * FROM trips; SELECT km FROM copies""", "--record", "recording")
        wait_until(lambda: self.text("out/part-0.json").count("\n") == 2, lambda: self.text("log"))
        terminate(process)
        self.assertEqual(process.wait(60), 0, self.text("log"))
        rows = [json.loads(line) for line in self.text("out/part-0.json").splitlines()]
        self.assertEqual([(row["van"], row["ts"][:21]) for row in rows], [("007", "2026-05-04 08:00:10"), ("012", "2026-05-04 08:01:30.5")])
        replayed = self.run_program("replay", "recording").stdout
        self.assertEqual([row["km"] for row in map(json.loads, replayed.splitlines()) if row["event_type"] == "Query"], [3, 10])
        for file in pathlib.Path(self.path("recording")).rglob("*"):
            self.assertFalse(file.is_file() and PASSWORD.encode() in file.read_bytes(), file)

    def test_a_server_recognizes_a_script_by_its_text(self):
        server = Api(self)
        for number, start in enumerate(["ADD JAR 'a.jar';", "RESET 'a';", "SET 'a' = 'b';", "USE shop;", "/* job */"]):
            program = server.deploy(f"{start} CREATE TABLE t (n DOUBLE); EXECUTE STATEMENT SET BEGIN INSERT INTO u SELECT n / 2 AS half FROM t; END;", f"job{number}")
            self.assertEqual([(row["event_type"], row["half"]) for row in server.inject(program, "t", n=3)], [("u", 1.5)])

    @unittest.skipIf(not IS_HERE, MISSING)
    def test_kafka_from_a_topic_pattern_with_headers(self):
        topics = Topics(self)
        sink, port = topics.create("output"), topics.broker.port
        # The pattern must match the whole name, and the name of the other table does not select that table.
        for name, km in (("in.north", 1), ("in.copies", 2), ("in.north2", 3)):
            topics.client.publish(topics.create(name), [json.dumps({"km": km})], headers=[("trace", name)])
        reading = kafka(port, f"{topics.group}-in[.][a-z]+", "'scan.startup.mode' = 'earliest-offset'").replace("'topic'", "'topic-pattern'")
        self.serve(f"""CREATE TABLE trips (km INT, headers MAP<STRING, BYTES> METADATA) {reading}
          CREATE TABLE copies (km INT, meta MAP<STRING, BYTES> METADATA FROM 'headers') {kafka(port, sink)}
          INSERT INTO copies SELECT km, headers FROM trips""")
        reader = KafkaReader(port, sink)
        self.addCleanup(reader.close)
        wait_until(lambda: len(reader.read()) >= 2, lambda: self.text("log"))
        found = [(json.loads(record.value()), record.headers()) for record in reader.read()]
        self.assertEqual(sorted((row["km"], "meta" in row, headers) for row, headers in found),
                         [(1, False, [("trace", b"in.north")]), (2, False, [("trace", b"in.copies")])])

    def test_kafka_from_two_partitions_to_a_keyed_topic(self):
        topics = Topics(self, partitions=2)
        source, sink, port = topics.create("input"), topics.create("output", 1), topics.broker.port
        # The second row is out of order within the watermark's bound; the last two advance both partitions.
        for van, km, second in [("a", 3, 61), ("a", 4, 55), ("d", 10, 20), ("a", 1, 300), ("d", 1, 300)]:
            topics.send(source, van, START_MS + second * 1000, {"km": km, "ts": START_MS + second * 1000, "type": "trip"})
        topics.flush()
        self.assertNotIn(0, topics.ends[source])
        reading = "'scan.startup.mode' = 'earliest-offset', 'key.format' = 'raw', 'key.fields' = 'van', 'value.fields-include' = 'EXCEPT_KEY'"
        self.serve(f"""CREATE TABLE trips ({COLUMNS}, origin STRING METADATA FROM 'topic') {kafka(port, source, reading)}
          CREATE TABLE sums (van STRING, origin STRING, km INT, PRIMARY KEY (van, km) NOT ENFORCED) {kafka(port, sink, "'key.format' = 'raw'", "upsert-kafka")}
          INSERT INTO sums SELECT van, MAX(origin), SUM(km) FROM trips GROUP BY van, TUMBLE(ts, INTERVAL '1' MINUTE)""")
        reader = KafkaReader(port, sink)
        self.addCleanup(reader.close)
        wait_until(lambda: len(reader.read()) >= 3, lambda: self.text("log"))
        found = [(record.key(), json.loads(record.value())) for record in reader.read()[:3]]
        self.assertEqual(sorted((key, row["km"], row["origin"]) for key, row in found), [(b"a|3", 3, source), (b"a|4", 4, source), (b"d|10", 10, source)])


if __name__ == "__main__":
    main()
