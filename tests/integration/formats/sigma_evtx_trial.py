"""The logs of SigmaHQ's regression cases, which Windows wrote, have the fields that libevtx finds.

usage: VARPULIS_SIGMA_RULES=CHECKOUT run.py sigma_evtx_trial.py PROGRAM
"""
import os
import pathlib

from evtx_oracle_test import Reading
from program import main


class Public(Reading):
    def test_fields_equal_those_of_libevtx(self) -> None:
        logs = sorted(pathlib.Path(os.environ.get("VARPULIS_SIGMA_RULES", "")).resolve().glob("regression_data/**/*.evtx"))
        self.assertGreater(len(logs), 100, "too few logs. Hint: set VARPULIS_SIGMA_RULES to a complete, recent checkout of SigmaHQ/sigma")
        for log in logs:
            with self.subTest(str(log)):
                self.assertGreater(self.compare(str(log), has_padding=True), 0)


if __name__ == "__main__":
    main()
