"""Makes the calls that Ansible would make for hrun's events."""
import os
import time

from ansible.playbook.play_context import PlayContext

from hrun_bridge import ara, objects, runtime

NOTIFIES_AT_FLUSH = runtime.RELEASE >= (2, 15)
COUNTS_THE_NEXT_ATTEMPT = runtime.RELEASE >= (2, 21)
SHOWS_INCLUDED_ROLES = runtime.RELEASE >= (2, 17)
RUNNER_PATIENCE = 2  # seconds
RUNNER_POLL = 0.005


class Events:
    """Has a method for each of hrun's events."""

    def __init__(self, plugins, world):
        self._plugins, self._world, self._send = plugins, world, plugins.send
        self._described = self._play = None
        self._lasting = []  # the snapshots that outlive a play
        self._tasks = {}  # those of the batch with their snapshots, by key
        self._uuids = {}  # of the play's tasks
        self._notified = []  # handlers with their hosts, until the flush
        self._in_handlers = self._flushed = False
        self._runner_dir = os.environ.get("AWX_ISOLATED_DATA_DIR")

    def playbook(self, message):
        self._plugins.warn_of_late_changes()
        self._world.update(message)
        self._send("v2_playbook_on_start", self._world.playbook(message), at_start=True)
        self._lasting = list(self._world.watched_at_start)

    def play(self, message):
        self._plugins.warn_of_late_changes()
        if message.get("play"):  # or else it is a further batch
            self._world.update(message)
            self._described, self._uuids = message["play"], {}
        self._tasks, self._notified, self._in_handlers, self._flushed = {}, [], False, False
        self._world.forget_plays(self._lasting)
        self._play = self._world.play(self._described)
        self._world.watched = self._world.watched_at_start[-1:]
        watched = [self._plugins.set_play_context(PlayContext(self._play))] if message["hosts"] else []
        self._send("v2_playbook_on_play_start", self._play, at_start=True, watched=watched)
        ara.announce(self._plugins.instances(), self._play)
        if not message["hosts"]:
            self._send("v2_playbook_on_no_hosts_matched")

    def _new_task(self, message):
        task = self._world.task(self._play, message["task"])
        objects.rename(task, message["title"])
        task._uuid = self._uuids.setdefault(message["identity"], task._uuid)
        return task

    def task(self, message):
        task = self._new_task(message)
        watched = [objects.Snapshot("the task " + task.get_name(), task)]
        self._tasks[message["key"]] = task, watched
        is_handler = message["task"]["handler"]
        if is_handler and not self._in_handlers and not self._flushed:
            self._flush(lambda _host: True)
        self._in_handlers = is_handler
        self._flushed = self._flushed and (is_handler or message["task"]["module"] == "meta")
        if is_handler:
            self._wait_for_runner(task)
            self._send("v2_playbook_on_handler_task_start", task, watched=watched)
        else:
            self._send("v2_playbook_on_task_start", task, is_conditional=False, watched=watched)

    def _wait_for_runner(self, handler):
        """ansible-runner passes each start of a handler in the same file, so one is lost if the last is still unread."""
        if not self._runner_dir:
            return
        unread = os.path.join(self._runner_dir, "job_events", "%s-partial.json" % handler._uuid)
        for _ in range(int(RUNNER_PATIENCE / RUNNER_POLL)):
            if not os.path.exists(unread):
                return
            time.sleep(RUNNER_POLL)
        self._runner_dir = None  # it can be told to keep these files

    def start(self, message):
        task, watched = self._tasks[message["key"]]
        self._send("v2_runner_on_start", self._world.host(message["host"]), task, watched=watched)

    def result(self, message):
        method = message["method"]
        host, task = self._world.host(message["host"]), self._tasks[message["key"]][0]
        if method == "v2_runner_retry" and COUNTS_THE_NEXT_ATTEMPT:
            message["values"]["attempts"] += 1
        result = objects.result(host, task, message)
        printed = objects.result(host, task, dict(message, values=message["printed"])) if "printed" in message else None
        if "diff" in message["values"] and method.endswith("_ok"):
            self._send("v2_on_file_diff", result)
        if method == "v2_runner_on_failed":
            self._send(method, result, ignore_errors=message["ignored"] or None)
        else:
            self._send(method, result, printed=printed)

    def notify(self, message):
        self._notified.append((self._new_task(message), message["host"]))
        if self._in_handlers or not NOTIFIES_AT_FLUSH:
            self._flush(lambda _host: True)

    def flush(self, message):
        self._flushed = True
        self._flush(lambda host: host == message["host"])

    def leave(self, message):
        self._notified = [entry for entry in self._notified if entry[1] != message["host"]]

    def _flush(self, includes):
        due = [entry for entry in self._notified if includes(entry[1])]
        self._notified = [entry for entry in self._notified if not includes(entry[1])]
        for handler, host in due:
            self._send("v2_playbook_on_notify", handler, self._world.host(host))

    def include(self, message):
        hosts = [self._world.host(name) for name in message["hosts"]]
        included = objects.included_file(self._tasks[message["key"]][0], message, hosts)
        if SHOWS_INCLUDED_ROLES or not included._is_role:
            self._send("v2_playbook_on_include", included)

    def halt(self, message):
        """Ansible says it twice for max_fail_percentage. Only older releases say it for any_errors_fatal."""
        times = 2 if message["percentage"] else int(runtime.RELEASE < (2, 17))
        for _ in range(times):
            self._send("v2_playbook_on_no_hosts_remaining")

    def stats(self, message):
        printed = objects.stats(dict(message, custom=message["printed"])) if "printed" in message else None
        self._send("v2_playbook_on_stats", objects.stats(message), printed=printed)
        self._plugins.warn_of_late_changes()

    def wait(self, _message):
        pass
