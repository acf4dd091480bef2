"""Loads the callback plugins, and calls them."""
import atexit
import contextlib
import gc
import io
import logging
import multiprocessing
import os
import queue
import re
import signal
import sys
import threading
import traceback
import types

from ansible import context
from ansible.executor.task_queue_manager import TaskQueueManager
from ansible.plugins.callback import CallbackBase
from ansible.utils import color
from ansible.utils.display import Display

from hrun_bridge import masking, objects, runtime
from hrun_bridge.callbacks import INTERRUPT
from hrun_bridge.events import Events
from hrun_bridge.runtime import loaders

LOADING = 3  # times the limit of a call, since a plugin may import much, or set up a database
AFTER_A_HANG = 0.1
PRIVATE_VARIABLES = ("DJANGO_", "ARA_", "TZ")  # ARA's offline client sets these for itself

HOOK = re.compile("v2_|playbook_on_|runner_on_|on_")
ALWAYS_AWAITED = ("playbook_on_start", "playbook_on_play_start", "playbook_on_stats")
ENDINGS = {"exit", "_exit", "quit", "abort", "kill", "killpg", "raise_signal", "SystemExit", "KeyboardInterrupt"}


class Hang(BaseException):
    """Interrupts a call that has exceeded its limit."""


class Stop(BaseException):
    """A plugin has ended the run."""


class Plugin:
    def __init__(self, name, limit):
        self.name, self.limit = name, limit
        self.instance = None
        self.is_stdout = False
        self.alters = False  # there has been a warning that it changes tasks
        self.hung = set()  # the methods that are no longer called


class Caller:
    """Lets Ansible make a call, since it knows older names of methods, and copies the arguments."""

    def __init__(self, world):
        self._manager = TaskQueueManager(world.inventory, world.variables, world.loader, {})
        self._manager._stdout_callback = types.SimpleNamespace(disabled=True)  # older releases keep it apart

    @staticmethod
    def prepare(instance):
        if hasattr(instance, "_init_callback_methods"):
            instance._init_callback_methods()

    def call(self, instance, method, *args, **kwargs):
        self._manager._callback_plugins = [instance]
        try:
            self._manager.send_callback(method, *args, **kwargs)
        finally:
            self._manager._callback_plugins = []


class Plugins:
    """Makes calls, each within a time limit."""

    def __init__(self, channel, request, shared, world, caller):
        self._channel, self._shared, self._world = channel, shared, world
        self._limit = request["limit"]
        self._pid = os.getpid()
        self._interrupted = False
        self._environment = dict(os.environ)
        self._all = []
        self._caller = caller
        signal.signal(INTERRUPT, self._interrupt)
        signal.signal(signal.SIGINT, signal.default_int_handler)
        for ending in (signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT):  # hrun's caller may ignore them
            signal.signal(ending, signal.SIG_DFL)

    def _interrupt(self, _signal, frame):
        if not self._shared.overdue():
            return
        if self._interrupted:  # the plugin catches everything, so its handler has to fail too
            _trace_callers(frame)
        self._interrupted = True
        raise Hang

    def warn(self, plugin, text):
        self._channel.send(op="warning", plugin=plugin.name, text=text)

    def _stop(self, plugin, status, text):
        self._shared.send_output()
        self._channel.send(op="stop", plugin=plugin.name, status=status, text=text)
        raise Stop

    def _timed(self, plugin, what, work, limit):
        """Runs the code of a plugin. Whatever would end Ansible ends the run."""
        self._interrupted = False
        ending = None
        try:
            try:
                self._shared.begin(plugin.name, limit)
                work()
            finally:
                self._shared.end()
                sys.settrace(None)
        except Hang:
            self._shared.end()
        except BaseException as error:
            ending = error
        for stream in (sys.stdout, sys.stderr):
            with contextlib.suppress(Exception):
                stream.flush()
        if os.getpid() != self._pid:  # the plugin has forked
            os._exit(_status_of(ending)[0] if ending else 0)
        if isinstance(ending, Exception) and not _comes_from_a_plugin(ending):
            raise ending
        if ending:
            self._stop(plugin, *_status_of(ending))
        if self._interrupted:
            if not plugin.hung:
                plugin.limit *= AFTER_A_HANG
            plugin.hung.add(what)
            self._channel.send(op="hang", plugin=plugin.name, text=what, limit=limit)

    def load(self, name, enabled, stdout):
        """Loads a plugin if Ansible would, and returns whether it has."""
        plugin = Plugin(name, self._limit)
        plugin.is_stdout = stdout

        def work():
            try:
                plugin.instance = _instance(name, enabled, stdout, self._world)
            except Exception as error:
                self.warn(plugin, "cannot be loaded: " + runtime.explain(error))

        self._timed(plugin, "loading", work, self._limit * LOADING)
        self._judge_changes(plugin, at_start=True)
        is_new = plugin.instance is not None and all(type(other.instance) is not type(plugin.instance) for other in self._all)
        if is_new:
            self._all.append(plugin)
        return is_new

    def instances(self):
        return [plugin.instance for plugin in self._all]

    def may_stop_at_tasks(self):
        return any(_may_stop_at_tasks(type(plugin.instance)) for plugin in self._all)

    def send(self, method, *args, at_start=False, watched=(), printed=None, **kwargs):
        """Calls a method of each plugin. If printed is set, the stdout callback gets that as its argument."""
        for plugin in self._all:
            if method not in plugin.hung:
                own = (printed,) if plugin.is_stdout and printed is not None else args
                self._timed(plugin, method, lambda: self._caller.call(plugin.instance, method, *own, **kwargs), plugin.limit)
                self._judge_changes(plugin, at_start, *watched)

    def set_play_context(self, play_context):
        watched = objects.Snapshot("the play's context", play_context)

        def work(plugin):
            try:
                plugin.instance.set_play_context(play_context)
            except Exception as error:
                self.warn(plugin, "has failed in set_play_context: " + runtime.explain(error))

        for plugin in self._all:
            if hasattr(plugin.instance, "set_play_context") and "set_play_context" not in plugin.hung:
                self._timed(plugin, "set_play_context", lambda: work(plugin), plugin.limit)
                self._judge_changes(plugin, True, watched)
        return watched

    def _judge_changes(self, plugin, at_start, *watched):
        """hrun cannot follow a change. Before a play, it can still refuse to run without it."""
        changes = self._world.changes(at_start, *watched)
        if changes and at_start:
            self._shared.send_output()
            self._channel.send(op="altered", plugin=plugin.name, text=changes[0])
            raise Stop
        if at_start and self._environment != os.environ:
            names = {name for name, _ in self._environment.items() ^ os.environ.items()}
            changes = ["the environment variable " + name for name in sorted(names) if not name.startswith(PRIVATE_VARIABLES)]
            self._environment = dict(os.environ)
        if changes and (at_start or not plugin.alters):
            self.warn(plugin, "has changed %s, which has no effect on the run" % ", ".join(changes))
            plugin.alters = not at_start

    def warn_of_late_changes(self):
        """Finds what plugins have changed during a play, apart from the objects of their calls."""
        changes = self._world.changes(at_start=True)
        if changes:
            self._channel.send(op="warning", plugin="", text="has changed %s, which has no effect on the run" % changes[0])

    def finish(self):
        """Does what Python would at its exit, where plugins finish their threads and files."""
        def work():
            threading._shutdown()
            atexit._run_exitfuncs()
            logging.shutdown()
            self._all.clear()
            gc.collect()
            for thing in gc.get_objects():
                if issubclass(type(thing), (io.TextIOWrapper, io.BufferedWriter, io.BufferedRandom)):
                    with contextlib.suppress(Exception):
                        thing.flush()

        self._timed(Plugin(", ".join(plugin.name for plugin in self._all), 0), "ending", work, self._limit)


def _trace_callers(frame):
    """Raises Hang at the next line that a plugin's own code runs."""
    def fail(_frame, event, _argument):
        if event == "line":
            raise Hang
        return fail

    while frame:
        if not _is_library(frame.f_code.co_filename):
            frame.f_trace = fail
        frame = frame.f_back
    sys.settrace(lambda *_: None)


class NoInput(io.TextIOBase):
    """A plugin that asks for consent must not be skipped for lack of an answer."""

    def read(self, _size=-1):
        raise SystemExit("it asks for input, but plugins have no terminal")

    readline = read


def _instance(name, enabled, stdout, world):
    kind = loaders.callback_loader.get(name, class_only=True)
    if kind is None:
        if enabled or stdout:
            raise LookupError("it is not installed")
        return None
    optional = getattr(kind, "CALLBACK_NEEDS_ENABLED", getattr(kind, "CALLBACK_NEEDS_WHITELIST", False))
    is_wanted = getattr(kind, "CALLBACK_TYPE", "") != "stdout" and (enabled or not optional)
    if not stdout and not is_wanted:
        return None
    instance = loaders.callback_loader.get(name)
    Caller.prepare(instance)
    if runtime.RELEASE < (2, 21):
        instance.set_options()
        return instance
    extra = world.variables.extra_vars
    given = {key: extra[key] for key in runtime.constants.config.get_plugin_vars("callback", instance._load_name) if key in extra}
    instance.set_options(var_options=runtime.template.Templar(loader=world.loader, variables=extra).template(given))
    return instance


def _comes_from_a_plugin(error):
    """Returns whether an exception or its cause has passed through a method of a callback."""
    frames = (frame for frame, _line in traceback.walk_tb(error.__traceback__))
    if any(isinstance(frame.f_locals.get("self"), CallbackBase) for frame in frames):
        return True
    return error.__cause__ is not None and _comes_from_a_plugin(error.__cause__)


def _may_stop_at_tasks(kind):
    """Returns whether the code for tasks and results names a way to end the run. If so, each task waits for it."""
    hooks = [name for name in dir(kind) if HOOK.match(name) and not name.endswith(ALWAYS_AWAITED)]
    pending = [getattr(kind, name) for name in hooks]
    seen = set()
    while pending:
        function = pending.pop()
        if not isinstance(function, types.FunctionType) or function in seen or _is_library(function.__code__.co_filename):
            continue
        seen.add(function)
        names = _names_in(function.__code__)
        if names & ENDINGS:
            return True
        modules = [value for value in map(function.__globals__.get, names) if isinstance(value, types.ModuleType)]
        for name in names:
            pending += [function.__globals__.get(name), getattr(kind, name, None), *(vars(module).get(name) for module in modules)]
    return False


def _names_in(code):
    return set(code.co_names).union(*(_names_in(inner) for inner in code.co_consts if isinstance(inner, types.CodeType)))


def _is_library(path):
    """Returns whether a file is a part of Ansible, or of Python itself."""
    is_pythons = path.startswith(("<", os.path.dirname(os.__file__) + os.sep)) and "-packages" + os.sep not in path
    return is_pythons or runtime.is_ansibles(path)


def _status_of(error):
    """Returns the exit status that Ansible would have, and a message."""
    if isinstance(error, KeyboardInterrupt):
        return 99, ""
    if not isinstance(error, SystemExit):
        return 250, runtime.explain(error)
    if error.code is None or isinstance(error.code, int):
        return (error.code or 0) % 256, ""
    return 1, str(error.code)


class Inbox:
    """Reads hrun's messages in a thread, since the answer to a question may be behind many events."""

    def __init__(self, channel):
        self._channel = channel
        self._asking = threading.Lock()
        self._answers = queue.SimpleQueue()
        self.events = queue.SimpleQueue()
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        try:
            for message in iter(self._channel.receive, None):
                (self._answers if message["op"] == "variables" else self.events).put(message)
        except Exception as error:
            self._channel.send(op="crash", error=runtime.locate(error))
        finally:
            os._exit(1)

    def host_variables(self, host):
        with self._asking:
            self._channel.send(op="variables", text=host)
            while True:
                answer = self._answers.get()
                if answer["host"] == host:  # an earlier question may have been interrupted
                    return answer["variables"] or {}


def set_up(request):
    atexit._clear()  # those of the server, which remove its files
    # With the default of Python 3.14, the lock of ansible-runner's callback starts a process, which complains of a leak.
    multiprocessing.set_start_method("fork", force=True)
    runtime.search(request["owners"] or [], request["playbooks"] or [])
    loaders.callback_loader.config = request["dirs"]
    loaders.callback_loader._paths = None
    context._init_global_context(types.SimpleNamespace(**request["cli"]))
    sys.stdin = NoInput()
    Display.warning = runtime.show_warning
    display = Display()
    display.verbosity = request["cli"]["verbosity"]
    display.columns = max(79, request["columns"] - 1)
    color.ANSIBLE_COLOR = request["color"]


@contextlib.contextmanager
def reporting(channel, what):
    """Reports an exception of the bridge itself, after which the run and the plugins go on."""
    try:
        yield
    except Exception as error:
        channel.send(op="fault", text=what, error=runtime.locate(error))


def serve(channel, request, shared, rehearse):
    set_up(request)
    masking.read_input_files()
    inbox = Inbox(channel)
    world = objects.World(request, inbox.host_variables)
    caller = Caller(world)
    rehearse(request, caller)
    plugins = Plugins(channel, request, shared, world, caller)
    events = Events(plugins, world)
    with contextlib.suppress(Stop):
        has_stdout = bool(request["stdout"]) and plugins.load(request["stdout"], True, True)
        for name in request["plugins"] or ():
            plugins.load(name, name in (request["enabled"] or ()), False)
        channel.send(op="loaded", stdout=has_stdout, lockstep=plugins.may_stop_at_tasks())
        for message in iter(inbox.events.get, {"op": "end"}):
            with reporting(channel, message.get("method", message["op"])):
                getattr(events, message["op"])(message)
            shared.send_output()
            if message["op"] == "wait":
                channel.send(op="idle")
            channel.send_secrets()
    with contextlib.suppress(Stop), reporting(channel, "end"):
        plugins.finish()
    shared.send_output()
    channel.send(op="finished")
