"""A connection plugin that relays to hrun's connection.

hrun runs everything as the task's user, so Ansible knows nothing of become.
"""
import base64
import re

from ansible.plugins.connection import ConnectionBase

from hrun_bridge import runtime

# A short module spends most of its time importing from the ZIP file in its payload. Python
# compiles each file there twice, once only to learn its name, and looks for garbage among
# objects that are all still in use. This runs first, in any Python that a host may have.
#
# SIGTERM would leave the directory of that ZIP file behind. An exception could be caught, so
# the handler removes it, and then lets the signal do its work. A daemon that the module
# has forked keeps the handler, but does not own the directory.
PRELUDE = b"""\
def _hrun_prelude():
    import functools, gc, os, signal, sys, zipimport
    def stop(number, _frame, owner=os.getpid()):
        import shutil
        for path in sys.path if os.getpid() == owner else ():
            directory = os.path.dirname(path)
            if os.path.basename(directory).startswith("ansible_") and path.endswith("_payload.zip"):
                shutil.rmtree(directory, True)
        signal.signal(number, signal.SIG_DFL)
        os.kill(os.getpid(), number)
    signal.signal(signal.SIGTERM, stop)
    gc.set_threshold(50000)
    if hasattr(zipimport, "_compile_source"):
        zipimport._compile_source = functools.lru_cache(1)(zipimport._compile_source)
_hrun_prelude()
"""
PAYLOAD = re.compile(br"#!.*\n(?:.*\n){0,40}?_ANSIBALLZ_WRAPPER\b.*\n")  # up to a place for it

# The ZIP file in a payload, which is the same for all calls of a module. Arguments cannot pose as
# it, since their line breaks are escaped.
LIBRARY = re.compile(br"""\n *(?:ZIPDATA = |zip_data=)(?P<quote>"{3}|')(?P<zip>[A-Za-z0-9+/=]+)(?P=quote)""")


class Connection(ConnectionBase):
    transport = "ssh"
    has_pipelining = True
    allow_executable = False  # sh -c would put the command in a process list

    def __init__(self, play_context, channel, target):
        if runtime.RELEASE < (2, 15):
            super().__init__(play_context, None)
        else:
            super().__init__(play_context)
        self._channel = channel
        self.transport = self._load_name = "local" if target["local"] else "ssh"
        self.ansible_name = "ansible.builtin." + self.transport
        self._redirected_names = [self.transport]
        self._relayed = {"pipelining": True, "remote_user": None, "host": target["address"], "remote_addr": target["address"]}

    def get_option(self, option, hostvars=None):
        return self._relayed[option]

    def _connect(self):
        self._connected = True
        return self

    def exec_command(self, cmd, in_data=None, sudoable=True):
        if isinstance(in_data, str):
            in_data = in_data.encode("utf-8", "surrogateescape")
        data = _with_prelude(in_data or b"")
        library = PAYLOAD.match(data) and not runtime.replaces_module_utils and LIBRARY.search(data)
        if library:
            answer = self._channel.ask("module", text=cmd, data=_encoded(data[:library.start("quote")]),
                                       library=library.group("zip").decode(), rest=_encoded(data[library.end():]))
        else:
            answer = self._channel.ask("exec", text=cmd, data=_encoded(data))
        return answer["status"], base64.b64decode(answer.get("data") or ""), base64.b64decode(answer.get("stderr") or "")

    def put_file(self, in_path, out_path):
        self._channel.ask("put", local=_text(in_path), remote=_text(out_path))

    def fetch_file(self, in_path, out_path):
        self._channel.ask("fetch", remote=_text(in_path), local=_text(out_path))

    def reset(self):
        pass

    def close(self):
        self._connected = False


def _with_prelude(data):
    head = PAYLOAD.match(data)
    return head.group() + PRELUDE + data[head.end():] if head else data


def _encoded(data):
    return base64.b64encode(data).decode()


def _text(path):
    return path.decode() if isinstance(path, bytes) else str(path)
