"""The default number of parallel jobs, on machines that files describe."""
import os
import pathlib
import subprocess

from tools.tests.tree_case import TreeCase

SCRIPT = pathlib.Path(__file__).resolve().parents[1] / "dev/shared/jobs.sh"
GB = 10**9


class Jobs(TreeCase):
    def jobs(self, files, processors=16, memory=64 * GB):
        self.write({"bin/nproc": f"#!/bin/sh\necho {processors}\n", "proc/meminfo": f"MemTotal:  {memory // 1024} kB\nMemFree: 1 kB\n", **files})
        (self.root / "bin/nproc").chmod(0o755)
        return int(subprocess.check_output([SCRIPT, self.root], env={"PATH": f"{self.root / 'bin'}:{os.environ['PATH']}"}))

    def test_one_for_each_processor_that_has_memory(self):
        self.assertEqual([self.jobs({}, memory=gigabytes * GB) for gigabytes in (64, 16, 1)], [16, 6, 1])

    def test_the_tightest_limit_of_a_cgroup_and_its_ancestors_applies(self):
        group = "sys/fs/cgroup/pods"
        self.assertEqual(self.jobs({"proc/self/cgroup": "0::/pods/one\n", f"{group}/one/cpu.max": "max 100000\n", f"{group}/one/memory.max": "max\n"}), 16)
        self.assertEqual(self.jobs({f"{group}/cpu.max": "350000 100000\n"}), 4)
        self.assertEqual(self.jobs({f"{group}/one/memory.max": f"{8 * GB}\n"}), 3)

    def test_cgroups_of_version_1_in_a_container_that_sees_its_own_as_the_root(self):
        cpu, memory = "sys/fs/cgroup/cpu/cpu", "sys/fs/cgroup/memory/memory.limit_in_bytes"
        unlimited = {"proc/self/cgroup": "4:memory:/docker/1\n3:cpuset:/\n2:cpu,cpuacct:/docker/1\n", f"{cpu}.cfs_quota_us": "-1\n",
                     f"{cpu}.cfs_period_us": "100000\n", memory: "9223372036854771712\n"}
        self.assertEqual(self.jobs(unlimited), 16)
        self.assertEqual(self.jobs({f"{cpu}.cfs_quota_us": "600000\n"}), 6)
        self.assertEqual(self.jobs({memory: f"{6 * GB}\n"}), 2)

    def test_the_affinity_applies(self):
        self.assertEqual(subprocess.check_output(["taskset", "--cpu-list", str(min(os.sched_getaffinity(0))), SCRIPT]), b"1\n")
