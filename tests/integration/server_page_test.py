"""The page of the server in a real browser: what it says of programs, and that a keyboard is enough. VARPULIS_PICTURES names a folder for pictures of it.

usage: server_page_test.py PROGRAM"""
import json
import os
import shutil
import socket
import unittest
import urllib.request

from api import Api
from browser import BROWSER
from chromium import Tab
from program import Program, main

HOT = 'stream Hot = Reading .where(celsius > 90) .alert(message: "{machine} is too hot") .emit(machine: machine, celsius: celsius)\n'
PAIRS = HOT + "stream Pairs = Reading as a -> Door as b .within(1h) .emit(machine: a.machine, door: b.name)\n"
SLOW = 'connector Desk = http(url: "http://127.0.0.1:{port}/", timeout: 100ms)\n{hot}stream Told = Hot .to(Desk)\n'
BROKEN = 'connector Log = file(path: "{path}", rotate: "1B")\nstream All = T .emit(v: v) .to(Log)\n'
COMES_BACK = "document.dispatchEvent(new Event('visibilitychange'))"  # to the tab: then the page asks at once


@unittest.skipUnless(BROWSER, "needs chromium")
class Page(Program):
    def setUp(self) -> None:
        super().setUp()
        self.program += "_without_console"

    def summary(self, tab: Tab, start: str) -> str:
        """What the page begins with, once it begins like that."""
        tab.value(COMES_BACK)
        return str(tab.wait_for(f"[document.getElementById('summary')?.textContent].find((text) => text?.startsWith({json.dumps(start)}))"))

    def test_programs_in_words(self) -> None:
        api, tab = Api(self, "--state-dir", "state"), Tab(self)
        tab.open(api.url)
        self.assertEqual(self.summary(tab, "No pipeline"), "No pipeline is deployed yet")
        self.assertIn("varpulis deploy -f rules.vpl", tab.value("document.body.innerText"))
        self.take_pictures(tab, "empty")

        program = api.deploy(PAIRS, "<b>press</b>")
        api.inject(program, "Reading", machine="<img src=x onerror=alert(1)>", celsius=95)
        self.assertEqual(self.summary(tab, "The"), "The pipeline keeps up")
        text = tab.wait_for("document.getElementById('alerts').innerText.includes('onerror') && document.body.innerText")
        for words in ("<b>press</b>", "<img src=x onerror=alert(1)> is too hot", "celsius95", "1 open match", "1 result"):
            self.assertIn(words, text)

        silent = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(silent.close)
        slow = api.deploy(SLOW.format(port=silent.getsockname()[1], hot=HOT), "desk")
        api.inject(slow, "Reading", machine="oven", celsius=95)
        logs = self.path(f"state/tenants/{api.call('GET', '/api/v1/usage').json['tenant_id']}/files/logs")
        os.makedirs(logs)
        broken = api.deploy(BROKEN.format(path="logs/all.jsonl"), "broken")
        api.inject(broken, "T", v=1)
        shutil.rmtree(logs)
        api.call("POST", f"/api/v1/pipelines/{broken}/events", {"event_type": "T", "v": 2})
        self.assertEqual(self.summary(tab, "1 pipeline stopped with an error: broken; 1 late"),
                         "1 pipeline stopped with an error: broken; 1 late: sink Desk does not answer; 1 keeps up")
        self.assertEqual(tab.value("document.querySelector('#programs h3').textContent"), "broken")  # the worst first
        self.check_keyboard(tab)
        self.take_pictures(tab, "programs")
        self.assertEqual(tab.messages, [])

        api.kill()
        tab.value(COMES_BACK)
        tab.wait_for("document.getElementById('trouble').textContent.startsWith('The server cannot be reached. What stands here is of ')")

    def test_dead_letters_that_are_gone_are_not_shown(self) -> None:
        api, tab = Api(self, "--state-dir", "state"), Tab(self)
        program = api.deploy(HOT)
        for _ in range(2):
            self.assertEqual(api.call("POST", f"/api/v1/pipelines/{program}/events", {"event_type": "Reading", "timestamp": "2199-01-01T00:00:00Z"}).status, 400)
        # One that is an event today, as after a change of the program.
        letters = self.path(f"state/programs/{program}/dead-letters.jsonl")
        with open(letters, "a") as file:
            file.write(json.dumps({"source": "Reading", "line": 1, "offset": 0, "cause": "mended", "raw": json.dumps({"event_type": "Reading", "celsius": 1})}) + "\n")
        tab.open(api.url)

        def shown(count: int) -> None:
            tab.value(COMES_BACK)
            tab.wait_for(f"document.querySelector('#sums .tile:last-child b')?.textContent === '{count}'")
            self.assertEqual(tab.value("document.querySelectorAll('#programs .loss').length"), min(count, 1))

        shown(3)
        self.assertEqual(api.call("POST", f"/api/v1/pipelines/{program}/dlq/replay?cause=mended").json["replayed"], 1)
        shown(2)
        self.assertEqual(api.call("DELETE", f"/api/v1/pipelines/{program}/dlq").json["removed"], 2)
        shown(0)

    def test_the_address_of_the_greeting_leads_to_the_form(self) -> None:
        api, tab = Api(self, "--admin-password", "correct horse battery"), Tab(self)
        tab.open(api.url + "/auth/login")
        tab.wait_for("location.pathname === '/' && document.getElementById('password')?.offsetParent != null")

    def check_keyboard(self, tab: Tab) -> None:
        tab.press("Tab")
        self.assertEqual(tab.value("document.activeElement.querySelector('h3').textContent"), "broken")
        tab.press("Tab")
        tab.press("Enter")
        text = tab.wait_for("document.activeElement.parentElement.innerText.includes('connector Desk') && document.activeElement.parentElement.innerText")
        for words in ("Streams", "Told", "Output", "Last results", "oven"):
            self.assertIn(words, text)

    def take_pictures(self, tab: Tab, name: str) -> None:
        for width in (360, 800, 1400):
            for is_dark in (False, True):
                tab.show(width, is_dark)
                self.assertEqual(tab.value("document.documentElement.scrollWidth"), width)
                if folder := os.environ.get("VARPULIS_PICTURES"):
                    tab.save_picture(f"{folder}/{name}-{width}-{'dark' if is_dark else 'light'}.png")

    def test_asks_for_the_key(self) -> None:
        api, tab = Api(self, key="secret"), Tab(self)
        api.deploy(HOT, "press")
        with urllib.request.urlopen(api.url, timeout=10) as page:
            self.assertNotIn("unsafe", page.headers["content-security-policy"])
            self.assertNotIn(b"press", page.read().split(b"<main>")[0].split(b"</style>")[1])
        tab.open(api.url)
        self.assertEqual(self.summary(tab, "A key"), "A key is needed")
        self.assertEqual(tab.messages, [])
        self.take_pictures(tab, "key")
        tab.write("wrong")
        tab.press("Enter")
        tab.wait_for("document.getElementById('key-trouble').textContent === 'The server does not know this key.'")
        tab.write("secret")
        tab.press("Enter")
        self.assertEqual(self.summary(tab, "The"), "The pipeline keeps up")
        tab.call("Page.reload")
        self.assertEqual(self.summary(tab, "The"), "The pipeline keeps up")


if __name__ == "__main__":
    main()
