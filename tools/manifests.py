"""Renders deploy/kubernetes and deploy/kustomize from the Helm chart.   usage: manifests.py [--check]

--check changes nothing, and fails if a file is outdated, missing or no longer generated."""
import argparse
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[1]
DEPLOY, HELM = ROOT / "deploy", ROOT / "build/helm/bin/helm"
HEADER = "# Generated from the Helm chart by tools/manifests.py. Do not edit.\n"
# `helm install` enables mutual TLS after looking up the key, which `helm template` cannot do.
OVERLAYS = {"server": "mode=server", "cluster": "mode=cluster,memberTls=require"}

Document = tuple[str, str]  # the file name of its template, and its YAML


def render(values: str) -> str:
    return subprocess.check_output([HELM if HELM.exists() else "helm", "template", "varpulis", DEPLOY / "helm/varpulis", "--no-hooks", "--set", values], text=True)


def documents(manifest: str) -> list[Document]:
    parts = re.split(r"^---\n# Source: varpulis/templates/(.+)\n", manifest, flags=re.MULTILINE)
    return [(name, text.strip() + "\n") for name, text in zip(parts[1::2], parts[2::2], strict=True)]


def kustomization(directory: str, objects: list[Document], *bases: str) -> dict[str, str]:
    names = sorted({name for name, _ in objects})
    files = {name: "---\n".join(text for template, text in objects if template == name) for name in names}
    resources = "".join(f"  - {name}\n" for name in (*bases, *names))
    files["kustomization.yaml"] = f"apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n{resources}"
    return {f"kustomize/{directory}/{name}": HEADER + text for name, text in files.items()}


def generate() -> dict[pathlib.Path, str]:
    """The base has the objects that are identical in all overlays."""
    overlays = {mode: documents(render(values)) for mode, values in OVERLAYS.items()}
    shared = [each for each in overlays["server"] if all(each in objects for objects in overlays.values())]
    files = kustomization("base", shared)
    for mode, objects in overlays.items():
        files |= kustomization(f"overlays/{mode}", [each for each in objects if each not in shared], "../../base")
        files[f"kubernetes/{mode}.yaml"] = render(f"mode={mode}")
    return {DEPLOY / name: text for name, text in files.items()}


def significant_lines(text: str) -> list[str]:
    """Releases of Helm differ in empty lines."""
    return [line for line in text.splitlines() if line.strip()]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true")
    check_only = parser.parse_args().check
    wanted = generate()
    found = {file: file.read_text() for directory in ("kubernetes", "kustomize") for file in (DEPLOY / directory).rglob("*.yaml")}
    found = {file: text for file, text in found.items() if file in wanted or text.startswith(HEADER)}  # never a user's own overlay
    stale = [file for file in sorted(wanted | found) if significant_lines(wanted.get(file, "")) != significant_lines(found.get(file, ""))]
    for file in stale:
        if check_only:
            print(f"{file.relative_to(ROOT)} does not match the chart. Hint: run python3 tools/manifests.py", file=sys.stderr)
        elif file in wanted:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(wanted[file])
        else:
            file.unlink()
    return 1 if check_only and stale else 0


if __name__ == "__main__":
    sys.exit(main())
