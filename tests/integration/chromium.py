"""A tab of a real Chromium that a test drives as somebody with a keyboard would. Needs Chromium on the path."""
import itertools
import json
import os
import select
import subprocess
import sys
import tempfile
import unittest
from typing import Any

from browser import BROWSER
from waiting import wait_until

# It wants its two pipes as files 3 and 4.
LAUNCHER = "import fcntl, os, sys; a, b = (fcntl.fcntl(int(each), fcntl.F_DUPFD, 10) for each in sys.argv[1:3]); os.dup2(a, 3); os.dup2(b, 4); os.execv(sys.argv[3], sys.argv[3:])"
KEYS = {"Tab": 9, "Enter": 13, "Escape": 27}


class Tab:
    """`messages` are what the page and the browser have put on the console: errors, violated policies, what scripts log."""

    def __init__(self, test: unittest.TestCase) -> None:
        assert BROWSER is not None
        folder = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        test.addCleanup(folder.cleanup)
        to_browser, self.to_browser = os.pipe()
        self.from_browser, from_browser = os.pipe()
        sandbox = ["--no-sandbox"] if os.geteuid() == 0 else []  # root has none
        self.process = subprocess.Popen(
            [sys.executable, "-c", LAUNCHER, str(to_browser), str(from_browser), BROWSER, "--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking",
             "--disable-component-update", "--disable-sync", "--hide-scrollbars", f"--user-data-dir={folder.name}", "--remote-debugging-pipe", *sandbox, "about:blank"],
            pass_fds=(to_browser, from_browser), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        test.addCleanup(self.close)
        os.close(to_browser)
        os.close(from_browser)
        self.received, self.numbers, self.session = b"", itertools.count(1), ""
        self.messages: list[str] = []
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log"):
            self.call(f"{domain}.enable")

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        os.close(self.to_browser)
        os.close(self.from_browser)

    def receive(self) -> dict[str, Any]:
        while b"\0" not in self.received:
            assert select.select([self.from_browser], [], [], 30)[0], "the browser does not answer"
            part = os.read(self.from_browser, 1 << 20)
            assert part, "the browser has ended"
            self.received += part
        text, self.received = self.received.split(b"\0", 1)
        message: dict[str, Any] = json.loads(text)
        about = message.get("params", {})
        if message.get("method") == "Log.entryAdded":
            self.messages.append(about["entry"]["text"])
        elif message.get("method") == "Runtime.exceptionThrown":
            self.messages.append(json.dumps(about["exceptionDetails"]))
        elif message.get("method") == "Runtime.consoleAPICalled":
            self.messages.append(json.dumps(about["args"]))
        return message

    def call(self, method: str, **parameters: Any) -> dict[str, Any]:
        number = next(self.numbers)
        session = {"sessionId": self.session} if self.session else {}
        os.write(self.to_browser, json.dumps({"id": number, "method": method, "params": parameters} | session).encode() + b"\0")
        while True:
            message = self.receive()
            if message.get("id") == number:
                assert "result" in message, message
                return dict(message["result"])

    def open(self, url: str) -> None:
        self.call("Page.navigate", url=url)
        self.wait_for("document.readyState === 'complete' && location.href !== 'about:blank'")

    def value(self, expression: str) -> Any:
        """Of an expression in JavaScript."""
        found = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in found, found
        return found["result"].get("value")

    def wait_for(self, expression: str) -> Any:
        """Its value, once it is true."""
        return wait_until(lambda: self.value(expression), lambda: (expression, self.value("document.body.innerText"), self.messages), interval=0.05)

    def press(self, key: str, shift: bool = False) -> None:
        code = KEYS[key]
        about = {"key": key, "code": key, "windowsVirtualKeyCode": code, "modifiers": 8 if shift else 0}
        self.call("Input.dispatchKeyEvent", type="keyDown", **about, **({"text": "\r"} if key == "Enter" else {}))
        self.call("Input.dispatchKeyEvent", type="keyUp", **about)

    def write(self, text: str) -> None:
        """Where the cursor is."""
        self.call("Input.insertText", text=text)

    def show(self, width: int, is_dark: bool = False) -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=900, deviceScaleFactor=1, mobile=False)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": "dark" if is_dark else "light"}])
