"""Decides which values of a vars plugin are secrets.

No interface says what a plugin has decrypted. So each value is a secret, unless the plugin can only have
had it in clear: it has not run a program or used the network, and the value is made of the words in
its code, in the files that it has read, in the environment and in the inventory.
"""
import base64
import contextlib
import os
import re
import sys

REACHING_OUT = frozenset(("subprocess.Popen", "os.system", "os.exec", "os.fork", "os.forkpty", "os.posix_spawn", "os.spawn",
                          "socket.connect", "socket.sendto", "socket.sendmsg"))
WORD = re.compile(r"[^\W_]+")
LARGEST_FILE = 16 << 20
SHORTEST_SECRET = 4  # hrun masks nothing shorter


class Witness:
    def __init__(self):
        self._words = set()
        self._decrypted = set()  # the words that hrun has decrypted for plugins
        self._reached_out = set()  # the files of plugins
        self._opened, self._seen = [], set()
        self._active, self._plugin = False, None
        self.note(" ".join(os.environ.values()))
        sys.addaudithook(self._audit)

    def note(self, text):
        """Counts a text as public."""
        self._words.update(WORD.findall(text.lower()))

    def listening(self, channel):
        """Returns a channel for the data loader, which notes what hrun decrypts."""
        return _Listener(channel, self._decrypted)

    @contextlib.contextmanager
    def watching(self, plugin):
        """Watches the call of the plugin in a file or, with None, the loading of plugins."""
        self._active, self._plugin = True, plugin
        try:
            yield
        finally:
            self._active = False
            for path in filter(None, self._opened + [plugin]):
                self._read(path)
            del self._opened[:]

    def _audit(self, event, args):
        if not self._active:
            return
        if event in REACHING_OUT:
            self._reached_out.add(self._plugin)
        elif event == "open" and isinstance(args[0], (str, bytes, os.PathLike)):
            path = os.path.abspath(os.fsdecode(args[0]))
            if args[2] & (os.O_WRONLY | os.O_RDWR):  # it may hold what the plugin has decrypted
                self._seen.add(path)
            elif not path.endswith((".py", ".pyc")) and not path.startswith(("/proc/", "/dev/")):
                self._opened.append(path)

    def _read(self, path):
        if path in self._seen:
            return
        self._seen.add(path)
        with contextlib.suppress(OSError):
            if os.path.isfile(path):
                with open(path, "rb") as file:
                    self.note(file.read(LARGEST_FILE).decode("utf-8", "replace"))

    def is_secret(self, plugin, text):
        if plugin in self._reached_out:
            return True
        words = WORD.findall(text.lower())
        if words and self._decrypted.issuperset(words):
            return True
        unknown = "".join(word for word in words if word not in self._words)
        counted = len(unknown) < SHORTEST_SECRET and unknown.isdigit()  # as the end of an address may be
        if unknown and not counted:
            return True
        symbols = re.sub(r"[\w\s{}.:/-]", "", text)
        return len(symbols) > sum(map(len, words))


class _Listener:
    def __init__(self, channel, decrypted):
        self._channel, self._decrypted = channel, decrypted

    def ask(self, op, **fields):
        answer = self._channel.ask(op, **fields)
        plain = base64.b64decode(answer.get("data") or "").decode("utf-8", "replace")
        self._decrypted.update(WORD.findall(plain.lower()))
        return answer
