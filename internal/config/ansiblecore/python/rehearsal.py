"""Passes a made-up run to a callback of our own, to test the bridge before it loads the real ones."""
from ansible.plugins.callback import CallbackBase

from hrun_bridge import objects
from hrun_bridge.dispatch import Caller
from hrun_bridge.events import Events
from hrun_bridge.selftest import expect

SOURCE = {"file": "/site.yml", "line": 1}
ROLE = {"name": "web", "dir": "/roles/web", "collection": ""}
TASK = dict(SOURCE, keywords={"name": "Greet", "action": "ansible.builtin.ping"}, module="ping", handler=False, role=ROLE)
PLAY = dict(SOURCE, key=1, keywords={"hosts": ["all"]}, roles=[TASK], **dict.fromkeys(objects.SECTIONS, [TASK]))
ITEM = {"failed": True, "changed": True, "msg": "refused", "ansible_loop_var": "item", "item": 1}
MESSAGE = dict(  # has the fields of all events but the last
    SOURCE, files=[], groups={"all": ["a"]}, limit=None, plays=[PLAY], play=PLAY, hosts=["a"], host="a",
    task=TASK, title="Greet", identity=1, key=1, name="included.yml", label=None,
    method="v2_runner_on_failed", values={"failed": True, "changed": True, "results": [ITEM]},
    loops=True, hidden=False, ignored=False, delegate="", why="refused")


class Witness(CallbackBase):
    CALLBACK_VERSION = 2.0
    _load_name = "hrun"
    seen = None

    def v2_runner_on_failed(self, result, ignore_errors=False):
        values = result.result if hasattr(result, "result") else result._result
        self.seen = result.task_name.endswith("Greet"), result.is_changed(), values["results"][0]["msg"]


class StandIn:
    """Takes the place of the plugins."""

    def __init__(self, caller):
        self._caller = caller
        self.witness = Witness()
        Caller.prepare(self.witness)

    def send(self, method, *args, at_start=False, watched=(), printed=None, **kwargs):
        self._caller.call(self.witness, method, *args, **kwargs)

    def instances(self):
        return []

    def _ignore(self, *_args):
        pass

    set_play_context = warn_of_late_changes = _ignore


def rehearse(request, caller):
    """Raises an exception if the installed ansible-core does not take our objects."""
    plugins = StandIn(caller)
    events = Events(plugins, objects.World(request, lambda _host: {}))
    for event in (events.playbook, events.play, events.task, events.start, events.result, events.include):
        event(MESSAGE)
    events.stats({"hosts": {"a": {"failures": 1}}, "custom": None})
    expect(plugins.witness.seen == (True, True, "refused"), "a callback does not get the result of a task")
