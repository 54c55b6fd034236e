"""What `editors/install.sh neovim` puts where Neovim looks.   usage: neovim_test.py PROGRAM"""
import json
import os
import pathlib
import re
import shutil
import subprocess
import unittest

from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCRIPT = """
vim.cmd("edit rules.vpl")
print("filetype " .. vim.bo.filetype)
local tree = vim.treesitter.get_parser(0, "varpulis"):parse()[1]:root()
print("tree " .. tostring(not tree:has_error()) .. " " .. tree:child(0):type())
local read = vim.treesitter.query.get or vim.treesitter.query.get_query
for _, name in ipairs({ "highlights", "locals", "folds", "indents" }) do
  local query, seen = read("varpulis", name), {}
  for id in query:iter_captures(tree, 0, 0, -1) do seen[query.captures[id]] = true end
  local captures = vim.tbl_keys(seen)
  table.sort(captures)
  print(name .. " " .. table.concat(captures, " "))
end
vim.cmd("qall!")
"""
AT_WORK = """
vim.cmd("edit other.vpl | edit rules.vpl")
vim.wait(30000, function() return #vim.diagnostic.get(0) > 0 end, 20)
io.stdout:write(vim.json.encode({
  findings = #vim.diagnostic.get(0),
  servers = #(vim.lsp.get_clients or vim.lsp.get_active_clients)(),
  colours = vim.treesitter.highlighter.active[vim.api.nvim_get_current_buf()] ~= nil,
  folds = vim.wo.foldexpr:find("treesitter") ~= nil,
}))
vim.cmd("qall!")
"""


@unittest.skipUnless(shutil.which("nvim") and shutil.which("cc"), "neovim or a C compiler is not installed")
class Neovim(Program):
    def test_it_knows_the_language(self) -> None:
        self.path("rules.vpl", "# what is hot\nstream Hot = Reading as a\n    .where(celsius > 30)\n    .emit(celsius: celsius)\n")
        self.path("look.lua", SCRIPT)
        environment = os.environ | {"XDG_DATA_HOME": self.path("data"), "XDG_CONFIG_HOME": self.path("settings"), "XDG_STATE_HOME": self.path("state")}
        subprocess.run([ROOT / "editors" / "install.sh", "neovim"], env=environment, capture_output=True, check=True, timeout=120)
        done = subprocess.run(["nvim", "--headless", "-c", "luafile look.lua"], cwd=self.folder.name, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=60, check=False)
        said = dict(line.split(" ", 1) for line in done.stderr.replace("\r", "").splitlines() if " " in line)
        self.assertEqual((said.get("filetype"), said.get("tree")), ("varpulis", "true comment"), done.stderr)
        self.assertLessEqual({"comment", "keyword", "type", "function.method", "number"}, set(said["highlights"].split()))
        self.assertLessEqual({"local.scope", "local.reference"}, set(said["locals"].split()))
        self.assertEqual((said["folds"], "indent.begin" in said["indents"]), ("fold", True))

    def install(self, path: str) -> tuple["subprocess.CompletedProcess[str]", dict[str, str]]:
        environment = os.environ | {"PATH": path} | {f"XDG_{name}_HOME": self.path(name) for name in ("DATA", "CONFIG", "STATE", "CACHE")}
        return subprocess.run([ROOT / "editors" / "install.sh", "neovim"], env=environment, capture_output=True, text=True, check=False, timeout=120), environment

    def test_what_the_installation_says_is_what_works(self) -> None:
        self.path("rules.vpl", "stream Hot = Reading .fly()\n")
        self.path("work.lua", AT_WORK)
        installed, environment = self.install(os.path.dirname(self.program) + os.pathsep + os.environ["PATH"])
        self.assertEqual(installed.returncode, 0, installed.stderr)
        version = subprocess.run(["nvim", "--version"], capture_output=True, text=True, check=True, timeout=60).stdout.split()[1]
        if tuple(map(int, re.findall(r"\d+", version)[:2])) < (0, 9):
            self.assertRegex(installed.stderr, rf"(?s)Neovim {version[1:]} is older than 0.9.*works: .*language server.*does not work: .*install Neovim 0.9 or newer")
        else:
            self.assertEqual(installed.stderr, "")
        done = subprocess.run(["nvim", "--headless", "-c", "luafile work.lua"], cwd=self.folder.name, env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=60, check=False)
        self.assertNotRegex(done.stderr, r"(?i)error|E\d+:")
        self.assertEqual(json.loads(done.stdout), {"findings": 1, "servers": 1, "colours": "highlighting" not in installed.stderr, "folds": "folding" not in installed.stderr})

    def test_nothing_is_installed_for_one_that_cannot_load_it(self) -> None:
        os.chmod(self.path("nvim", "#!/bin/sh\necho 'NVIM v0.6.1'\n"), 0o755)
        installed, _ = self.install(self.folder.name + os.pathsep + os.environ["PATH"])
        self.assertEqual((installed.returncode, os.path.exists(self.path("DATA"))), (1, False))
        self.assertIn("Neovim 0.6.1 is too old", installed.stderr)


if __name__ == "__main__":
    main()
