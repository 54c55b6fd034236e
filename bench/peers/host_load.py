"""How busy the host was with other work during a measurement."""
import os
import pathlib


class HostLoad:
    def __init__(self) -> None:
        self.begin = self.seconds()

    @staticmethod
    def seconds() -> tuple[float, float]:
        """The time of all cores, and the part that other processes and the hypervisor used."""
        # user, nice, system, idle, iowait, irq, softirq, steal
        states = [int(ticks) / os.sysconf("SC_CLK_TCK") for ticks in pathlib.Path("/proc/stat").read_text().split()[1:9]]
        return sum(states), sum(states) - sum(states[3:5]) - sum(os.times()[:4])

    def share(self) -> float:
        """From 0 to 1, since construction. A child process counts as other work until it has been waited for."""
        total, others = (now - then for now, then in zip(self.seconds(), self.begin, strict=True))
        return round(max(others / total, 0), 3)
