"""What can be said of deploy/ without building an image.   usage: deploy_files_test.py PROGRAM"""
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

import yaml
from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[3]
CHART, HELM = "deploy/helm/varpulis", ROOT / "build/helm/bin/helm"


class Files(Program):
    def test_chart_and_manifests_have_the_release_of_the_program(self) -> None:
        release = self.run_program("--version").stdout.split()[1]
        for name, pattern in (("helm/varpulis/Chart.yaml", r"^(?:version|appVersion): (\S+)"), ("kubernetes/server.yaml", r'image: "varpulis:(.+)"'),
                              ("kubernetes/cluster.yaml", r'image: "varpulis:(.+)"')):
            self.assertEqual(set(re.findall(pattern, (ROOT / "deploy" / name).read_text(), re.MULTILINE)), {release}, f"deploy/{name}: see deploy/README.md")

    def test_the_program_has_the_options_that_they_give(self) -> None:
        known = set(re.findall(r"--[a-z-]+", self.run_program("server", "--help").stdout + self.run_program("coordinator", "--help").stdout))
        for file in (*ROOT.glob("deploy/compose/*.yml"), *ROOT.glob("deploy/kubernetes/*.yaml")):
            given = set(re.findall(r'^ +- "?(--[a-z-]+)', file.read_text(), re.MULTILINE))
            self.assertTrue(given, file)
            self.assertEqual(given - known, set(), file)

    def test_the_rule_of_compose_finds_a_sensor_that_is_hot_twice(self) -> None:
        readings = [("s1", 80, 0), ("s2", 80, 1), ("s1", 70, 2), ("s1", 90, 3), ("s2", 90, 62)]
        rows, _ = self.simulate((ROOT / "deploy/compose/single/rules/overheating.vpl").read_text(), [
            {"type": "Reading", "sensor": sensor, "zone": "west", "celsius": celsius, "timestamp": f"2026-03-02T09:{second // 60:02}:{second % 60:02}Z"}
            for sensor, celsius, second in readings])
        self.assertEqual(rows, [{"sensor": "s1", "zone": "west", "celsius": 90}])

    def test_the_demo_rules_match_only_fraud(self) -> None:
        logins = [("stolen", "BR", False), ("typo", "FR", False), ("fast", "FR", True), ("slow", "FR", True)]
        payments = [(1, "stolen", "BR", 2000), (2, "typo", "FR", 50), (3, "fast", "VN", 50), (11, "slow", "VN", 8500), (12, "rich", "FR", 8501)]
        rows, _ = self.simulate((ROOT / "deploy/compose/demo/rules/fraud.vpl").read_text(), [
            *({"type": "Login", "account": account, "country": country, "success": success, "timestamp": "2026-03-02T09:00:00Z"} for account, country, success in logins),
            *({"type": "Transaction", "account": account, "country": country, "amount": amount, "timestamp": f"2026-03-02T09:00:{second:02}Z"}
              for second, account, country, amount in payments)])
        self.assertEqual(rows, [{"account": "stolen", "country": "BR", "amount": 2000}, {"account": "fast", "origin": "FR", "destination": "VN"}, {"account": "rich", "amount": 8501}])


@unittest.skipUnless(HELM.exists(), "build/helm has no Helm: ./dev test installs it")
class Chart(Program):
    def helm(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([HELM, *arguments], cwd=ROOT, capture_output=True, text=True, check=False)

    def test_the_manifests_are_those_of_the_chart(self) -> None:
        for mode in ("server", "cluster"):
            self.assertEqual(self.helm("lint", "--strict", CHART, "--set", f"mode={mode}").returncode, 0)
        self.assertEqual(self.generate(ROOT, "--check"), (0, []), "run python3 tools/manifests.py")

    def generate(self, root: pathlib.Path, *options: str) -> tuple[int, list[str]]:
        """The exit code, and the files that are reported as outdated."""
        done = subprocess.run([sys.executable, root / "tools/manifests.py", *options], capture_output=True, text=True, check=False)
        return done.returncode, [line.partition(" does not match")[0] for line in done.stderr.splitlines()]

    def test_outdated_manifests_are_reported_and_regenerated(self) -> None:
        root = pathlib.Path(self.folder.name)
        shutil.copytree(ROOT / "deploy", root / "deploy")
        (root / "tools").mkdir()
        shutil.copy(ROOT / "tools/manifests.py", root / "tools")
        (root / "build").symlink_to(ROOT / "build")
        (root / CHART / "templates/network-policy.yaml").rename(root / CHART / "templates/policy.yaml")
        stale = ["kubernetes/cluster", "kubernetes/server", "kustomize/base/kustomization", "kustomize/base/network-policy", "kustomize/base/policy"]
        self.assertEqual(self.generate(root, "--check"), (1, [f"deploy/{name}.yaml" for name in stale]))
        self.assertEqual([self.generate(root), self.generate(root, "--check")], [(0, [])] * 2)

    def test_mistakes_are_refused(self) -> None:
        for value, message in (("mode=clustre", "mode"), ("worker.replica=4", "replica"), ("worker.autoscaling.enabled=true", "set mode=cluster"), ("ingress.enabled=true", "ingress.host")):
            done = self.helm("template", "varpulis", CHART, "--set", value)
            self.assertEqual((done.returncode, message in done.stderr), (1, True), done.stderr)

    def test_worker_settings_need_an_explicit_mode(self) -> None:
        self.assertIn("worker.replicas: the default mode is a single server", self.helm("template", CHART, "--set", "worker.replicas=4").stderr)
        for values in ("worker.replicas=3", "worker.replicas=4,mode=server", "worker.replicas=4,mode=cluster"):
            self.assertEqual(self.helm("template", CHART, "--set", values).stderr, "")

    def test_every_role_has_an_annotated_service_account(self) -> None:
        for values in ("mode=server", "mode=cluster", "mode=cluster,coordinator.lease=false"):
            done = self.helm("template", CHART, "--set", values, "--set", r"serviceAccount.annotations.eks\.amazonaws\.com/role-arn=backup")
            self.assertEqual(done.returncode, 0, done.stderr)
            objects = list(yaml.safe_load_all(done.stdout))
            accounts = {each["metadata"]["name"]: each["metadata"]["annotations"] for each in objects if each["kind"] == "ServiceAccount"}
            self.assertEqual(accounts, {each["spec"]["template"]["spec"]["serviceAccountName"]: {"eks.amazonaws.com/role-arn": "backup"}
                                        for each in objects if each["kind"] == "StatefulSet"})


if __name__ == "__main__":
    main()
