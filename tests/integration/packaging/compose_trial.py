"""docs/guide/containers.md and the files of deploy/compose.   usage: compose_trial.py PROGRAM

Compose reads the files, and this test does with its services what Docker's engine would."""
import concurrent.futures
import contextlib
import http.client
import json
import pathlib
import re
import signal
import ssl
import subprocess
import urllib.parse
from typing import Any

from browser import BROWSER
from chromium import Tab
from containers import Bridge, Container, ContainerTest, forward, open_folder
from counted_load import KEY, Load, call
from followed_pages import Page
from images import Image, MachinePrograms, main_with_image
from waiting import wait_until

# A service with any other key would have something that is not tried.
KNOWN = {"image", "build", "pull_policy", "entrypoint", "command", "environment", "volumes", "tmpfs", "ports", "networks", "depends_on", "healthcheck", "stop_grace_period",
         "restart", "read_only", "cap_drop", "security_opt"}
# The entry points of the images of others. No distribution has Grafana, so its container only has its files and its network.
OTHERS: dict[str, list[str]] = {"eclipse-mosquitto": [], "prometheus": ["prometheus"], "grafana": ["sleep", "infinity"]}
PAIRS = "stream Pair = T .window(2) .aggregate(sum: sum(v)) .emit(sum: sum)"


def seconds_in(duration: str) -> int:
    return sum(int(number) * {"m": 60, "s": 1}[unit] for number, unit in re.findall(r"(\d+)([ms])", duration))


class Compose(ContainerTest):
    """It begins with an older release."""

    def setUp(self) -> None:
        super().setUp()
        self.bridge, self.image = Bridge(self), Image(self).as_older()
        self.page = Page(self, "containers.md", self.docker)
        self.services: dict[str, Any] = {}
        self.running: dict[str, Container] = {}
        self.images: dict[str, Image] = {}

    def docker(self, words: list[str]) -> None:
        self.assertEqual(words[:2], ["compose", "up"])
        self.services = json.loads(subprocess.check_output(["docker-compose", "config", "--format", "json"], env=self.page.environment, cwd=self.folder.name))["services"]
        names = [word for word in words[2:] if not word.startswith("-")] or list(self.services)
        # Those that wait for nothing start together.
        for name in sorted(names, key=lambda name: "depends_on" in self.services[name]):
            self.up(name, "--no-deps" not in words)
        for name in names if "--wait" in words else []:
            self.wait_for(name, "service_healthy" if "healthcheck" in self.services[name] else "service_started")

    def up(self, name: str, with_dependencies: bool = True) -> None:
        service = self.services[name]
        self.assertLessEqual(set(service), KNOWN)
        if name in self.running and (self.images[name] is self.image or service["image"] != "varpulis"):
            return
        for other, dependency in service.get("depends_on", {}).items() if with_dependencies else []:
            self.up(other)
            self.wait_for(other, dependency["condition"])
        if name in self.running:
            self.stop(name)
        if name not in self.images:
            for port in service.get("ports", []):
                self.publish(name, port)
        other = service["image"].split("/")[-1].split(":")[0]
        image = self.images[name] = self.image if other == "varpulis" else MachinePrograms(self.path(f"root-{name}"), *OTHERS[other])
        mounts = {place: (open_folder(self, f"tmpfs-{name}", is_new=True), False) for place in service.get("tmpfs", [])}
        for volume in service.get("volumes", []):
            mounts[volume["target"]] = (volume["source"] if volume["type"] == "bind" else open_folder(self, f"volume-{volume['source']}"), volume.get("read_only", False))
        aliases = (service["networks"]["default"] or {}).get("aliases", [])
        command = (service["entrypoint"] or image.config["Entrypoint"]) + (service["command"] or [])
        self.running[name] = Container(self.bridge, image, [name, *aliases], command, service.get("environment", {}), mounts)

    def publish(self, name: str, port: dict[str, Any]) -> None:
        self.assertEqual(port["host_ip"], "127.0.0.1")
        forward(self, (port["host_ip"], int(port["published"])), lambda: (self.running[name].address, port["target"]) if name in self.running else None)

    def wait_for(self, name: str, condition: str) -> None:
        container = self.running[name]
        if condition == "service_completed_successfully":
            self.assertEqual(container.process.wait(120), 0, container.said())
        elif condition == "service_healthy":
            wait_until(lambda: container.process.poll() is not None or container.run(*self.services[name]["healthcheck"]["test"][1:]).returncode == 0, f"the health of {name}", 240)
            self.assertIsNone(container.process.poll(), container.said())

    def stop(self, name: str) -> None:
        container = self.running.pop(name)
        is_in_order = container.has_stopped_in_order(seconds_in(self.services[name].get("stop_grace_period", "10s")))
        # The shell of the generator ends by the signal.
        self.assertTrue(is_in_order or (name, container.process.returncode) == ("generator", 128 + signal.SIGTERM), container.said())

    def prometheus(self, path: str) -> Any:
        return (call(f"http://127.0.0.1:9091/api/v1/{path}") or {}).get("data", {})

    def check_monitoring(self) -> None:
        wait_until(lambda: [each["health"] for each in self.prometheus("targets").get("activeTargets", [])] == ["up"], "Prometheus")
        self.assertLessEqual({"VarpulisDown", "VarpulisBudgetBurnsTooFast"}, {rule["name"] for group in self.prometheus("rules")["groups"] for rule in group["rules"]})
        grafana = self.running["grafana"]
        source = grafana.output("cat", "/etc/grafana/provisioning/datasources/prometheus.yml")
        (url,), (folder,) = re.findall(r"url: (\S+)", source), re.findall(r"path: (\S+)", grafana.output("cat", "/etc/grafana/provisioning/dashboards/varpulis.yml"))
        home = self.services["grafana"]["environment"]["GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH"]
        self.assertEqual(str(pathlib.Path(home).parent), folder)
        queries = [re.sub(r"\$\w+", ".*", target["expr"].replace("$__rate_interval", "1m"))
                   for panel in json.loads(grafana.output("cat", home))["panels"] for target in panel.get("targets", [])]
        answers = [json.loads(grafana.output("curl", "-sf", f"{url}/api/v1/query?query={urllib.parse.quote(query)}")) for query in queries]
        self.assertTrue(any(answer["data"]["result"] for answer in answers), queries)

    def check_console(self, url: str, alert: str) -> None:
        if BROWSER:
            tab = Tab(self)
            tab.open(url)
            tab.wait_for("[...document.querySelectorAll('input[type=password]')].pop()?.focus() || document.activeElement.type === 'password'")
            tab.write(KEY)
            tab.press("Enter")
            tab.wait_for(f"/{alert}/.test(document.body.innerText)")

    def test_demo(self) -> None:
        url = "http://127.0.0.1:9000"
        self.page.follow("Running the demo")

        def alerts(rule: str) -> Any:
            return call(f"{url}/api/v1/alerts?rule={rule}")["alerts"]

        wait_until(lambda: all(map(alerts, ("AccountTakeover", "LargePayment", "ImpossibleTravel"))), "an alert of each rule", 120)
        self.assertNotIn('"1970-', json.dumps(call(f"{url}/api/v1/alerts")))
        self.check_console(url, r"acc\d+ paid [\d.]+ in \w+ after a failed login")

        # A restarted generator repeats its events, which the server must not discard as retries.
        for name in ("generator", "rules", "varpulis"):
            self.stop(name)
        self.page.run("docker compose up -d")
        first = alerts("LargePayment")[-1]["message"]
        wait_until(lambda: [each["message"] for each in alerts("LargePayment")].count(first) == 2, "the first alert again", 120)

    def https(self, key: str, path: str, body: Any = None, method: str = "GET") -> tuple[int, Any]:
        """A request to saas.yml that trusts only the current certificate."""
        context = ssl.create_default_context(cafile=f"{self.page.environment['VARPULIS_TLS_DIR']}/cert.pem")
        with contextlib.closing(http.client.HTTPSConnection("localhost", 9443, timeout=30, context=context)) as connection:
            connection.request("POST" if body else method, f"/api/v1/{path}", body and json.dumps(body), {"x-admin-key" if path == "tenants" else "x-api-key": key})
            response = connection.getresponse()
            return response.status, json.load(response)

    def check_quotas_and_isolation(self) -> None:
        starter, team = (self.https(KEY, "tenants", {"name": tier, "quota_tier": tier})[1]["api_key"] for tier in ("starter", "team"))
        batch = {"events": [{"event_type": "T", "v": 1}] * 5000}
        for key, deployments, batches in ((starter, [201, 201, 201, 429], [200, 429]), (team, [201] * 4, [200, 200])):
            self.assertEqual(self.https(key, "pipelines")[1]["pipelines"], [])
            self.assertEqual([self.https(key, "pipelines", {"name": name, "source": PAIRS})[0] for name in "abcd"], deployments)
            # An idle tenant may exceed its rate with one request, and must then wait.
            self.assertEqual([self.https(key, "pipelines/b/events-batch", batch)[0] for _ in batches], batches)
        self.assertEqual([self.https(starter, "tenants")[0], self.https("wrong", "pipelines")[0]], [401, 401])
        source = f'connector Metrics = http(url: "http://{self.running["prometheus"].address}:9090/")\nstream All = T.from(Metrics) .emit(v: v)'
        status, deployed = self.https(team, "pipelines", {"name": "metrics", "source": source})
        self.assertEqual(status, 201, deployed)
        wait_until(lambda: "does not allow pipelines to connect" in json.dumps(self.https(team, f"overview/{deployed['id']}")), "the blocked connection to Prometheus")
        self.assertEqual(self.https(team, f"pipelines/{deployed['id']}", method="DELETE")[0], 200)

    def test_saas(self) -> None:
        self.page.environment["HOME"] = self.folder.name
        self.page.follow("Hosting tenants")
        key = json.loads(self.page.follow("Creating a tenant"))["api_key"]
        self.assertIsNone(call("http://127.0.0.1:9443/api/v1/pipelines"))
        self.assertEqual(self.https(key, "pipelines", {"name": "a", "source": PAIRS})[0], 201)
        self.check_quotas_and_isolation()
        self.check_monitoring()

        def sums(value: int) -> list[int]:
            return [row["sum"] for row in self.https(key, "pipelines/a/events", {"event_type": "T", "v": value})[1]["output_events"]]

        self.assertEqual(sums(1), [])
        self.page.follow("Hosting tenants")  # replaces the certificate of the running server
        renewed = pathlib.Path(self.page.environment["VARPULIS_TLS_DIR"], "cert.pem").read_text()
        wait_until(lambda: ssl.get_server_certificate(("127.0.0.1", 9443)) == renewed, "the new certificate")
        self.page.follow("Backing up all tenants")
        self.image = Image(self)
        self.page.run("docker compose up -d --wait")
        self.assertEqual(sums(2), [3])
        self.page.run("docker compose exec -T varpulis tar -C /tmp -x < monday.tar\n"
                      "docker compose exec varpulis env SSL_CERT_FILE=/tls/cert.pem varpulis restore /tmp/monday --replace")
        self.assertEqual(sums(4), [5])

    def test_saas_with_a_host_name(self) -> None:
        self.page.environment |= {"HOME": self.folder.name, "VARPULIS_HOST": "cep.test", "VARPULIS_HTTPS_PORT": "443"}
        self.page.text = self.page.text.replace("DNS:localhost", "DNS:cep.test").replace("https://localhost:9443", "--resolve cep.test:443:127.0.0.1 https://cep.test")
        self.page.follow("Hosting tenants")
        self.assertEqual(json.loads(self.page.follow("Creating a tenant"))["tier"], "starter")
        self.page.follow("Backing up all tenants")

    def test_single(self) -> None:
        url = "http://127.0.0.1:9000"
        self.page.follow("Running a server with Compose")
        wait_until(lambda: bool(call(f"{url}/api/v1/alerts")["alerts"]), "an alert", 120)
        self.assertNotIn("1970-", json.dumps(call(f"{url}/api/v1/alerts")), "the generator's times are taken for real ones")
        self.check_console(url, r"s\d+ in the zone \w+ is at")
        self.check_monitoring()

        load = Load(self, url, "total")
        load.add(10)
        self.page.follow("Backing up and upgrading a server")
        saved = list(load.acknowledged)
        self.image = Image(self)
        with load.running():
            self.page.run("docker compose up -d")
        self.assertEqual(call(f"{url}/health")["version"], self.release)
        newest = call(f"{url}/api/v1/alerts")["alerts"][0]["id"]
        wait_until(lambda: call(f"{url}/api/v1/alerts")["alerts"][0]["id"] != newest, "another alert", 120)
        load.check()
        self.page.follow("Restoring a server")
        load.acknowledged = saved
        load.check()

    def test_cluster(self) -> None:
        url = "http://127.0.0.1:9100"
        self.assertIn("3 of 3 workers are ready", self.page.follow("Running a cluster with Compose"))
        for number in (1, 2, 3):
            self.assertRegex(self.running[f"coordinator-{number}"].output("ps"), r"(?s)(?=.*nats-server)(?=.*etcd)")
        loads = [Load(self, url, name) for name in ("a", "b", "c")]
        loads[0].add(10)
        self.page.follow("Backing up a cluster")
        saved = list(loads[0].acknowledged)

        self.image = Image(self)
        with loads[0].running(), loads[1].running(), loads[2].running():
            self.page.follow("Rolling upgrade of a cluster")
        self.check_upgraded(url, workers=3)

        # As `docker compose down` does it.
        self.restart_all("worker", "coordinator")
        # All at once: each worker is drained, and no coordinator is left to forget it.
        for number in (1, 2, 3):
            self.running["coordinator-1"].run("varpulis", "cluster", "drain", f"worker-{number}")
        self.restart_all("coordinator", "worker")
        for load in loads:
            load.check()
        self.page.follow("Restoring a cluster")
        loads[0].acknowledged = saved
        loads[0].check()
        self.check_local_files(url)

    def restart_all(self, *roles: str) -> None:
        for role in roles:
            with concurrent.futures.ThreadPoolExecutor() as pool:
                list(pool.map(self.stop, [f"{role}-{number}" for number in (1, 2, 3)]))
        self.page.run("docker compose up -d --wait")
        self.check_upgraded("http://127.0.0.1:9100", workers=3)

    def check_local_files(self, url: str) -> None:
        """Their worker keeps them through a restart, and takes pipelines again."""
        self.running["coordinator-1"].output("varpulis", "deploy", "-", "--name", "local", given='connector Out = file(path: "out.jsonl")\nstream All = T .emit(v: v) .to(Out)')

        def placement() -> Any:
            return next(each for each in call(f"{url}/api/v1/cluster/status")["pipelines"] if each["name"] == "local")

        wait_until(lambda: placement()["status"] == "running", "the pipeline")
        worker = placement()["worker_id"]
        self.stop(worker)
        self.page.run(f"docker compose up -d --wait {worker}")
        wait_until(lambda: placement()["status"] == "running" and call(f"{url}/api/v1/cluster/workers/{worker}")["takes_no_pipelines"] == "", "its return")
        self.assertEqual(placement()["worker_id"], worker)


if __name__ == "__main__":
    main_with_image("docker-compose", "mosquitto", "prometheus", "curl", "openssl")
