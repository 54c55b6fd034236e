"""`detect` with generated Sigma rules, over the process creation events of bench/sigma_rules.py."""
import inspect
import math
import pathlib
import random
import uuid

import sigma_rules

from realistic.harness import Failure, Figure, Race, Settings, Workload, cached
from realistic.threads import two_threads

EVENTS, RULES = 30_000, 500
RULE = r"""title: Generated {number}
id: {id}
level: high
logsource:
    product: windows
    category: process_creation
detection:
    selection_image:
        - Image|endswith: '\{image}'
        - OriginalFileName: '{image}'
    selection_arguments:
        CommandLine|{modifier}: {words}
    filter:
        ParentImage|startswith: 'C:\Vendor{number}'
    condition: all of selection_* and not filter
"""


def write_rules(folder: pathlib.Path, seed: int) -> None:
    """Each suspicious event matches one rule, and no other event matches any."""
    chance = random.Random(seed)
    rules = [(image, "contains", arguments.split()[:1]) for image, arguments in sigma_rules.SUSPICIOUS]
    while len(rules) < RULES:
        image = chance.choice(sigma_rules.ORDINARY)[0] if chance.random() < 0.3 else f"tool{len(rules)}.exe"
        words = ["".join(chance.choices("abcdefghijklmnopqrstuvwxyz", k=chance.randint(8, 16))) for _ in range(chance.randint(2, 8))]
        rules.append((image, chance.choice(("contains", "contains|all", "endswith")), words))
    folder.mkdir()
    for number, (image, modifier, words) in enumerate(rules):
        text = RULE.format(number=number, id=uuid.UUID(int=number, version=4), image=pathlib.PureWindowsPath(image).name, modifier=modifier, words=words)
        (folder / f"{number}.yml").write_text(text)


def input_file(settings: Settings) -> pathlib.Path:
    count = settings.scaled(EVENTS)
    return cached(settings, "processes.jsonl", f"{inspect.getsource(sigma_rules)} {count} {settings.seed}",
                  lambda path: sigma_rules.write_events(path, count, settings.seed))


def measure(settings: Settings) -> list[Figure]:
    rules = settings.scratch / "rules"
    write_rules(rules, settings.seed)
    race = Race(settings, ["detect", "-r", str(rules), "-f", "json", str(input_file(settings))])
    alerts, expected = race.answer.read_bytes().count(b"\n"), math.ceil(settings.scaled(EVENTS) / 100)
    if alerts != expected:
        raise Failure(f"expected {expected} alerts, got {alerts}")
    return [two_threads("detect", race)]


WORKLOADS = {"detect": Workload(measure, input_file)}
