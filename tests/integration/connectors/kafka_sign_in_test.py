"""Authentication to Kafka with OAuth client credentials and with MSK IAM.   usage: kafka_sign_in_test.py PROGRAM"""
import functools
import itertools
import json
import os
import sys
import time
import unittest
import unittest.mock
from collections.abc import Callable

from api import Api
from aws_mock import ROLE, AwsMock
from clusters import Cluster
from connectors import Run
from kafka_broker import IS_HERE, MISSING, KafkaClient, KafkaReader, rows_of
from msk_brokers import RejectingBroker, amazon_token, signed_query, signing_time
from oauth_kafka import CLIENT_ID, CLIENT_SECRET, OAuthBroker, SigningKey, TokenEndpoint
from program import Program, assert_names, main
from waiting import wait_until

from server import free_port

SOURCE = 'stream In = Order.from(K, topic: "orders") .emit(id: id)'
SINK = 'stream Out = Order .emit(id: id) .to(K, topic: "orders")'
PIPELINES = "/api/v1/pipelines"
LOCAL = ("--allow-network", "127.0.0.1/32")


@functools.cache
def signing_key() -> SigningKey:
    key = SigningKey()
    unittest.addModuleCleanup(key.home.cleanup)
    return key


@functools.cache
def validating_broker() -> tuple[OAuthBroker, KafkaClient]:
    broker = OAuthBroker(signing_key())
    unittest.addModuleCleanup(broker.close)
    return broker, KafkaClient(broker.port)


def overview(api: Api, pipeline: str) -> str:
    """Without the source code, which callers that may deploy can read."""
    return str(api.call("GET", f"/api/v1/overview/{pipeline}").json | {"source": ""})


class SignIn(Program):
    port: int  # of the broker
    mechanism = "OAUTHBEARER"

    def setUp(self) -> None:
        super().setUp()
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        self.enterContext(unittest.mock.patch.dict(os.environ, inherited | {"HOME": self.folder.name}, clear=True))
        self.endpoint = TokenEndpoint(signing_key())
        self.addCleanup(self.endpoint.close)

    def credentials(self) -> dict[str, str | None]:
        return {"sasl_oauthbearer_token_endpoint_url": self.endpoint.url, "sasl_oauthbearer_client_id": CLIENT_ID, "sasl_oauthbearer_client_secret": CLIENT_SECRET}

    def text(self, streams: str = SOURCE, **changes: str | None) -> str:
        """None removes a parameter."""
        given = {"brokers": f"127.0.0.1:{self.port}", "security_protocol": "sasl_plaintext", "sasl_mechanism": self.mechanism} | self.credentials() | changes
        return f"connector K = kafka({', '.join(f'{name}: {json.dumps(value)}' for name, value in given.items() if value is not None)})\n{streams}\n"

    def begin(self, streams: str = SOURCE, *options: str, **changes: str | None) -> Run:
        self.path("said", "")
        self.path("rules.vpl", self.text(streams, **changes))
        return Run(self, *options)

    def failure(self, *command: str, **changes: str | None) -> str:
        done = self.run_program(*command, self.path("rules.vpl", self.text(**changes)), code=1)
        return done.stdout + done.stderr

    def wait_for(self, text: str, messages: Callable[[], str]) -> None:
        wait_until(lambda: text in messages(), lambda: f"{text!r} in: {messages()}")

    def assert_no_secret(self, text: str, *more: str) -> None:
        for secret in (CLIENT_SECRET, *self.endpoint.tokens, *more):
            self.assertNotIn(secret[:20], text)


class Rejected(SignIn):
    def setUp(self) -> None:
        super().setUp()
        self.broker = RejectingBroker(self)
        self.port = self.broker.port

    def first_token(self, **changes: str | None) -> str:
        self.broker = RejectingBroker(self)
        self.port = self.broker.port
        run = self.begin(**changes)
        token = wait_until(self.broker.tokens, run.said)[0]
        run.kill()
        return token


class OAuth(Rejected):
    def test_the_mechanism_needs_a_source_of_tokens(self) -> None:
        assert_names(self.failure("run", **dict.fromkeys(self.credentials())), "no source of tokens", "sasl_oauthbearer_token_endpoint_url")
        assert_names(self.failure("run", sasl_oauthbearer_client_secret=None), "`sasl_oauthbearer_client_secret` is missing")
        answer = Api(self, key="secret").call("POST", PIPELINES, {"name": "rules", "source": self.text(SINK, **dict.fromkeys(self.credentials()))})
        self.assertIn("no source of tokens", answer.json["error"])

    def test_the_parameters_are_ignored_without_sasl_as_in_earlier_releases(self) -> None:
        for changes in ({"security_protocol": "plaintext"}, {"security_protocol": "plaintext", "sasl_mechanism": None}):
            self.assertIn("Connection refused", self.failure("connector", "test", brokers=f"127.0.0.1:{free_port()}", **changes))
        self.assertEqual(self.endpoint.tokens, [])

    def test_invalid_settings_name_the_parameter(self) -> None:
        for changes, *names in (({"region": "eu-west-1"}, "`region`", "AWS_MSK_IAM"), ({"sasl_oauthbearer_method": "saml"}, "must be oidc", "saml"),
                                ({"sasl_oauthbearer_token_endpoint_url": "127.0.0.1/token"}, "sasl_oauthbearer_token_endpoint_url", "https://"),
                                ({"sasl_oauthbearer_extensions": "a=1,pool"}, "invalid entry", "pool"), ({"sasl_oauthbearer_extensions": "pool_id=1"}, "pool_id=1")):
            with self.subTest(changes):
                said = self.failure("run", **changes)
                assert_names(said, *names)
                self.assert_no_secret(said)
        self.assertEqual(self.endpoint.forms, [])

    def test_the_scope_and_the_extensions_are_sent(self) -> None:
        token = self.first_token(sasl_oauthbearer_method="OIDC", sasl_oauthbearer_scope="api://shop/.default read%20all&audience=shop",
                                 sasl_oauthbearer_extensions="logicalCluster=lkc-1, identityPoolId=pool-1\\,pool-2")
        self.assertEqual(self.endpoint.forms[0], {"grant_type": "client_credentials", "scope": "api://shop/.default read all", "audience": "shop"})
        self.assertEqual(token, self.endpoint.tokens[0])
        self.assertEqual(self.broker.sign_ins[0], {"auth": f"Bearer {token}", "logicalCluster": "lkc-1", "identityPoolId": "pool-1,pool-2"})

    def test_failures_of_the_endpoint_name_their_cause(self) -> None:
        said = self.failure("connector", "test", sasl_oauthbearer_client_secret="wrong-secret")
        assert_names(said, "rejected the request", "401", "invalid_client", "sasl_oauthbearer_client_secret")
        self.assert_no_secret(said, "wrong-secret")
        closed = f"127.0.0.1:{free_port()}"
        assert_names(self.failure("connector", "test", sasl_oauthbearer_token_endpoint_url=f"http://{closed}/"), f"cannot obtain an OAuth token from {closed}")
        expired = signing_key().sign({"exp": 1_000_000})
        for status, body, cause in ((503, "", "is unavailable (status 503)"), (404, {"error": CLIENT_SECRET}, "(status 404)"), (400, {"error": "invalid_scope"}, "invalid_scope"),
                                    (200, [], "no valid `access_token`"), (200, {"access_token": "a\x01b"}, "no valid `access_token`"),
                                    (200, {"access_token": expired}, "already expired")):
            with self.subTest(cause):
                self.endpoint.response = status, body
                said = self.failure("connector", "test")
                self.assertIn(cause, said)
                self.assert_no_secret(said, expired)

    def test_a_source_reports_rejected_credentials_and_a_rejected_token(self) -> None:
        self.endpoint.response = 401, {"error": "invalid_client"}
        run = self.begin()
        self.wait_for("invalid_client", run.said)
        self.assertEqual(self.broker.sign_ins, [])
        self.endpoint.response = None
        self.wait_for("Access denied for Bearer ***", run.said)
        assert_names(run.said(), "did not accept the token", "audience")
        wait_until(lambda: len(set(self.broker.tokens())) > 1, "a token that replaces the rejected one")
        self.assert_no_secret(run.said())
        self.assertNotIn("transport failure", run.said())

    def test_an_idle_sink_renews_by_the_earlier_of_both_expiry_times(self) -> None:
        api = Api(self, *LOCAL, key="secret")
        self.port = free_port()  # no rejection prompts a renewal
        self.endpoint.response = 200, {"access_token": "opaque", "expires_in": "1"}
        api.deploy(self.text(SINK))
        wait_until(lambda: len(self.endpoint.forms) >= 2, "a renewal by `expires_in`")
        self.endpoint.lifetime, self.endpoint.expires_in, self.endpoint.response = 2, 3600, None
        wait_until(lambda: len(self.endpoint.tokens) >= 2, "a renewal by the claim `exp`")

    def test_the_certificate_of_the_endpoint_is_verified(self) -> None:
        self.endpoint = TokenEndpoint(signing_key(), tls=True)
        self.addCleanup(self.endpoint.close)
        assert_names(self.failure("connector", "test"), "cannot obtain an OAuth token", "certificate")
        self.assertEqual(self.first_token(sasl_oauthbearer_ca_file=signing_key().certificate), self.endpoint.tokens[0])

    def test_other_sources_of_tokens_are_left_to_the_library(self) -> None:
        unsecured = dict.fromkeys(self.credentials()) | {"enable_sasl_oauthbearer_unsecure_jwt": "true", "sasl_oauthbearer_config": "principal=ann"}
        self.assertTrue(self.first_token(**unsecured).endswith("."))
        answer = Api(self, *LOCAL, key="secret").call("POST", PIPELINES, {"name": "rules", "source": self.text(**unsecured)})
        self.assertIn("no source of tokens", answer.json["error"])
        said = self.failure("run", sasl_oauthbearer_method="oidc", sasl_oauthbearer_unknown="1")
        self.assertRegex(said, r"not supported in this build|no option `sasl\.oauthbearer\.unknown`")
        self.assert_no_secret(said)

    def test_a_tenant_reaches_only_allowed_endpoints(self) -> None:
        api = Api(self, key="secret")
        for name, streams in (("source", SOURCE), ("sink", SINK)):
            pipeline = api.deploy(self.text(streams), name)
            api.inject(pipeline, "Order", id=1)
            self.wait_for("does not allow pipelines to connect", functools.partial(overview, api, pipeline))
            self.assert_no_secret(overview(api, pipeline))
        self.assertEqual(self.endpoint.forms, [])
        outside = api.call("POST", PIPELINES, {"name": "rules", "source": self.text(sasl_oauthbearer_ca_file=signing_key().certificate)})
        self.assertGreaterEqual(outside.status, 400, outside)

    def test_explain_hides_the_secret_and_makes_no_request(self) -> None:
        done = self.run_program("explain", self.path("rules.vpl", self.text(f"{SOURCE}\n{SINK}")))
        self.assert_no_secret(done.stdout + done.stderr)
        self.assertEqual(self.endpoint.forms, [])


class Iam(Rejected):
    mechanism = "AWS_MSK_IAM"

    def credentials(self) -> dict[str, str | None]:
        return {"region": "eu-west-1", "access_key": "AKIDEXAMPLE", "secret_key": "a/secret+key"}

    def assert_signed(self, token: str, region: str, *keys: str | None) -> None:
        self.assertEqual(token, amazon_token(region, signing_time(token), *keys))

    def test_tokens_equal_those_of_amazons_signer(self) -> None:
        for session in (None, "a/session+token=="):
            with self.subTest(session):
                self.assert_signed(self.first_token(session_token=session), "eu-west-1", "AKIDEXAMPLE", "a/secret+key", session)

    def test_the_environment_supplies_the_region_and_keys_or_a_role(self) -> None:
        unset = dict.fromkeys(self.credentials())
        aws = AwsMock(self)
        os.environ.update(AWS_REGION="ap-south-1", AWS_ENDPOINT_URL_STS=aws.url, AWS_ROLE_ARN=ROLE, AWS_WEB_IDENTITY_TOKEN_FILE=self.path("token", aws.identity_token))
        self.assert_signed(self.first_token(**unset), "ap-south-1", "role1", "secret", "role1-token")
        self.path("token", "another")
        assert_names(self.failure("connector", "test", **unset), "cannot obtain an IAM token", "cannot assume role")
        os.environ.update(AWS_ACCESS_KEY_ID="ambient", AWS_SECRET_ACCESS_KEY="secret")
        self.assert_signed(self.first_token(**unset), "ap-south-1", "ambient", "secret")

    def test_invalid_settings_name_the_parameter(self) -> None:
        for changes, cause in (({"region": None}, "missing parameter `region`"), ({"region": "eu west"}, "eu west"), ({"secret_key": None}, "no AWS credentials"),
                               ({"username": "ann"}, "`username` has no effect"), ({"security_protocol": "ssl"}, "use sasl_ssl")):
            with self.subTest(changes):
                self.assertIn(cause, self.failure("run", **changes))

    def test_a_tenant_signs_only_with_its_own_keys(self) -> None:
        api = Api(self, *LOCAL, key="secret", variables={"AWS_ACCESS_KEY_ID": "ambient", "AWS_SECRET_ACCESS_KEY": "secret"})
        for streams in (SOURCE, SINK):
            answer = api.call("POST", PIPELINES, {"name": "rules", "source": self.text(streams, access_key=None, secret_key=None)})
            self.assertIn("no AWS credentials", answer.json["error"])
        pipeline = api.deploy(self.text())
        self.wait_for("kafka-cluster:Connect", lambda: overview(api, pipeline))
        self.assertTrue(signed_query(self.broker.tokens()[0])["X-Amz-Credential"].startswith("AKIDEXAMPLE/"))
        self.assert_no_secret(overview(api, pipeline) + api.stop(), "a/secret+key", *self.broker.tokens())


class FlinkSql(Rejected):
    def script(self, properties: dict[str, str]) -> str:
        given = {"bootstrap.servers": f"127.0.0.1:{self.port}", "security.protocol": "SASL_PLAINTEXT"} | properties
        options = ", ".join(f"'properties.{name}' = '{value}'" for name, value in given.items())
        return self.path("job.sql", f"CREATE TABLE t (id INT) WITH ('connector' = 'kafka', 'topic' = 't', 'format' = 'json', {options});\nSELECT id FROM t;")

    def sign_in(self, properties: dict[str, str]) -> dict[str, str]:
        self.broker = RejectingBroker(self)
        self.port = self.broker.port
        explained = self.run_program("explain", self.script(properties))
        self.assert_no_secret(explained.stdout + explained.stderr)
        self.assertNotIn("ignoring", explained.stdout + explained.stderr)
        process = self.start("run", "job.sql").process
        wait_until(lambda: self.broker.sign_ins, "a sign-in")
        process.kill()
        return self.broker.sign_ins[0]

    def test_oauth(self) -> None:
        common = {"sasl.mechanism": "OAUTHBEARER", "sasl.oauthbearer.token.endpoint.url": self.endpoint.url,
                  "sasl.login.callback.handler.class": "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"}
        login = f'OAuthBearerLoginModule required clientId="{CLIENT_ID}" clientSecret="{CLIENT_SECRET}" scope="a" extension_logicalCluster="lkc-1" extension_identityPoolId="b,c";'
        self.assertEqual(self.sign_in(common | {"sasl.jaas.config": login}), {"auth": f"Bearer {self.endpoint.tokens[0]}", "logicalCluster": "lkc-1", "identityPoolId": "b,c"})
        self.assertEqual(self.endpoint.forms[0]["scope"], "a")
        self.sign_in(common | {"sasl.oauthbearer.client.credentials.client.id": CLIENT_ID, "sasl.oauthbearer.client.credentials.client.secret": CLIENT_SECRET, "sasl.oauthbearer.scope": "b"})
        self.assertEqual(self.endpoint.forms[-1]["scope"], "b")

    def test_iam(self) -> None:
        os.environ.update(AWS_REGION="eu-west-1", AWS_ACCESS_KEY_ID="ambient", AWS_SECRET_ACCESS_KEY="secret")
        for mechanism, handler in (("AWS_MSK_IAM", "IAMClientCallbackHandler"), ("OAUTHBEARER", "IAMOAuthBearerLoginCallbackHandler")):
            sign_in = self.sign_in({"sasl.mechanism": mechanism, "sasl.client.callback.handler.class": f"software.amazon.msk.auth.iam.{handler}"})
            self.assertEqual(signed_query(sign_in["auth"].removeprefix("Bearer "))["Action"], "kafka-cluster:Connect")
        done = self.run_program("check", self.script({"sasl.mechanism": "AWS_MSK_IAM", "sasl.jaas.config": f'IAMLoginModule required awsRoleArn="{ROLE}";'}))
        assert_names(done.stdout + done.stderr, "awsRoleArn", "not supported")


class Validated(SignIn):
    """A pipeline copies a topic with a sink of each kind."""
    numbers = itertools.count()

    def setUp(self) -> None:
        super().setUp()
        broker, self.client = validating_broker()
        self.port, self.topic, self.count = broker.ports["SASL_PLAINTEXT"], f"orders-{next(self.numbers)}", 0
        self.client.make_topic(self.topic)
        self.readers = {}
        for name in ("plain", "once"):
            self.client.make_topic(f"{self.topic}-{name}")
            self.readers[name] = KafkaReader(broker.port, f"{self.topic}-{name}")
            self.addCleanup(self.readers[name].close)
        self.streams = (f'stream In = Order.from(K, topic: "{self.topic}", auto_offset_reset: "earliest")\n'
                        f'stream Plain = In .emit(id: id) .to(K, topic: "{self.topic}-plain")\n'
                        f'stream Once = In .emit(id: id) .to(K, topic: "{self.topic}-once", exactly_once: true)')

    def publish(self) -> None:
        self.client.publish(self.topic, (json.dumps({"id": each}) for each in range(self.count, self.count + 10)))
        self.count += 10

    def ids(self, name: str) -> list[int]:
        return [row["id"] for row in rows_of(self.readers[name].read())]

    def assert_copied(self, messages: Callable[[], str]) -> None:
        wait_until(lambda: all(self.count - 1 in self.ids(name) for name in self.readers), messages)
        self.assertEqual(self.ids("once"), list(range(self.count)))
        self.assertEqual(set(self.ids("plain")), set(range(self.count)))

    def wait_for_renewals(self, count: int, meanwhile: Callable[[], object] = lambda: None) -> None:
        """The source and both sinks have a token each."""
        target = len(self.endpoint.tokens) + 3 * count
        wait_until(lambda: meanwhile() or len(self.endpoint.tokens) >= target, "renewals", interval=0.1)

    def survive_expiry_and_outage(self, messages: Callable[[], str]) -> None:
        self.publish()
        self.assert_copied(messages)
        self.wait_for_renewals(4, self.publish)
        self.assert_copied(messages)
        self.wait_for_renewals(3)
        self.endpoint.response = 503, ""
        self.wait_for("using the previous token", messages)

        def is_waiting() -> bool:
            self.publish()
            return "(status 503); next attempt" in messages()

        wait_until(is_waiting, messages, interval=0.1)
        self.publish()
        self.assertNotIn(self.count - 1, self.ids("plain"))
        self.endpoint.response = None
        self.assert_copied(messages)
        self.assert_no_secret(messages())


class Broker(Validated):
    def test_a_valid_token_is_accepted_and_another_audience_is_not(self) -> None:
        run = self.begin(self.streams, "--state-dir", "state", "--checkpoint-interval", "200ms")
        self.publish()
        self.assert_copied(run.said)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertIn("connected to", self.run_program("connector", "test", "rules.vpl").stdout)
        self.endpoint.audience = "another"
        run = self.begin(self.streams)
        self.wait_for("invalid_token", run.said)
        assert_names(run.said(), "did not accept the token", "audience")


class Lifetimes(Validated):
    def setUp(self) -> None:
        super().setUp()
        self.endpoint.lifetime = 6

    def test_run(self) -> None:
        run = self.begin(self.streams, "--state-dir", "state", "--checkpoint-interval", "200ms")
        self.survive_expiry_and_outage(run.said)
        self.assertEqual(run.stop(), 0, run.said())

    def test_server(self) -> None:
        api = Api(self, *LOCAL, "--state-dir", "state", "--checkpoint-interval", "1s", key="secret")
        pipeline = api.deploy(self.text(self.streams))
        messages = functools.partial(overview, api, pipeline)
        self.survive_expiry_and_outage(messages)
        self.assertEqual(api.call("POST", f"{PIPELINES}/{pipeline}/pause").status, 200)
        self.publish()
        expiry = time.time() + self.endpoint.lifetime
        wait_until(lambda: time.time() > expiry, "the last token to expire")
        self.assertEqual(api.call("POST", f"{PIPELINES}/{pipeline}/resume").status, 200)
        self.assert_copied(messages)
        self.assert_no_secret(api.stop())

    def test_worker(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        answer = cluster.call("POST", PIPELINES, {"name": "rules", "source": self.text(self.streams)})
        self.assertEqual(answer.status, 201, answer)
        self.wait_for_renewals(3, self.publish)
        self.assert_copied(cluster.logs)
        self.assert_no_secret(cluster.logs())


if __name__ == "__main__":
    if not IS_HERE:
        print(f"skipped: {MISSING}")
        sys.exit()
    main()
