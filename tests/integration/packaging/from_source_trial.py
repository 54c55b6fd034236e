"""The target `packages` of the Dockerfile compiles the packages with nothing but a base image.   usage: from_source_trial.py PROGRAM"""
import os
import shutil
import subprocess

from images import BASE, Image, build, buildah, make_base
from program import Program, main

TRUSTED = "/etc/ssl/certs/ca-certificates.crt"


class FromSource(Program):
    def setUp(self) -> None:
        super().setUp()
        if not shutil.which("buildah") or not shutil.which("micromamba") or os.geteuid() != 0:
            self.skipTest("it takes buildah, micromamba and root")

    def base_that_trusts_the_same(self) -> str:
        """npm and Go are to reach their registries wherever this machine does, also behind a proxy with an authority of its own."""
        make_base()
        container, name = buildah("from", "--pull-never", BASE), f"{BASE}-trusting"
        buildah("copy", container, TRUSTED, "/trusted.crt")
        buildah("copy", container, shutil.which("micromamba"), "/usr/bin/micromamba")
        buildah("config", "--env", "SSL_CERT_FILE=/trusted.crt", "--env", "NODE_EXTRA_CA_CERTS=/trusted.crt", "--env", "PIP_CERT=/trusted.crt", "--env", "CCACHE_DIR=/ccache", container)
        buildah("commit", "--rm", container, name)
        self.addCleanup(buildah, "rmi", "--prune")
        self.addCleanup(buildah, "rmi", name)
        return name

    def test_its_packages_have_the_program_the_console_and_the_engines(self) -> None:
        name = "localhost/varpulis-packages"
        # The compiler cache of this machine saves most of an hour where its compiler and headers are those of the base.
        cache = subprocess.check_output(["ccache", "--get-config", "cache_dir"], text=True).strip()
        build(name, "--target", "packages", "--volume", f"{cache}:/ccache", base=self.base_that_trusts_the_same())
        self.addCleanup(buildah, "rmi", name)
        packages = sorted(Image(self, name).root.glob("*.deb"))
        self.assertEqual([package.name.split("_")[0] for package in packages], ["varpulis-cluster", "varpulis"])
        for package in packages:
            subprocess.run(["dpkg-deb", "--extract", package, self.path("root")], check=True)
        program = self.path("root/usr/bin/varpulis")
        self.assertEqual(subprocess.check_output([program, "--version"], text=True), self.run_program("--version").stdout)
        self.assertLessEqual({"etcd", "nats-server"}, {file for _, _, files in os.walk(self.path("root")) for file in files})
        with open(program, "rb") as file:
            self.assertTrue(b"assets/index-" in file.read())


if __name__ == "__main__":
    main()
