"""Writes each call to the file calls.txt. It sorts the calls for one task by host, since their order is chance."""
import os

from ansible import context
from ansible.plugins.callback import CallbackBase

DOCUMENTATION = """
name: calls
type: aggregate
short_description: lists the calls
description: Lists the calls.
options:
  title:
    description: The first line.
    ini: [{section: calls, key: title}]
    default: untitled
"""
KEYS = ("changed", "item", "attempts", "retries", "rc", "stdout", "_ansible_item_label")


def kind(thing):
    return type(thing).__name__


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "calls"

    def __init__(self):
        super().__init__()
        self.file = open("calls.txt", "w")  # Python flushes it at its exit
        self.held = []
        self.uuids = {}

    def line(self, *words):
        self.file.writelines(text for _, text in sorted(self.held, key=lambda held: held[0]))
        self.held = []
        print(*words, file=self.file)

    def of_host(self, host, *words):
        self.held.append((host.get_name(), " ".join(["   ", host.get_name(), *map(str, words)]) + "\n"))

    def number(self, thing):
        return "#%d" % self.uuids.setdefault(thing._uuid, len(self.uuids))

    def result(self, what, result, *more):
        task, values = result._task, result._result
        shown = {key: values[key] for key in KEYS if values.get(key) is not None and (key != "changed" or values[key])}
        shown.update({key: True for key in ("censored", "results") if key in values})
        self.of_host(result._host, what, self.number(task), task.get_name(), task.delegate_to or "-", *more, shown)

    def task(self, what, task):
        if task.action == "meta" and task._uuid in self.uuids:  # it starts once for each host
            self.held.append(("", "    again\n"))
            return
        role = task._role.get_name() if task._role else "-"
        self.line(what, self.number(task), kind(task), task.get_name(), "|", task.action, role, sorted(task.tags), os.path.basename(task.get_path()))

    def v2_playbook_on_start(self, playbook):
        cli = context.CLIARGS
        self.line("playbook", self.get_option("title"), playbook._file_name, [play.hosts if isinstance(play.hosts, list) else [play.hosts] for play in playbook.get_plays()])
        self.line("arguments", cli["check"], cli["diff"], cli["subset"], cli["tags"], cli["skip_tags"], cli["args"], cli["extra_vars"])

    def v2_playbook_on_play_start(self, play):
        manager = play.get_variable_manager()
        hosts = manager._inventory.get_hosts(play.hosts, ignore_restrictions=True)
        self.line("play", self.number(play), play.get_name(), play.hosts, dict(play.vars), dict(manager.extra_vars), manager.get_vars(play=play).get("color"),
                  [(host.name, host.vars.get("size"), sorted(group.name for group in host.get_groups())) for host in hosts], [role.get_name() for role in play.roles])

    def v2_playbook_on_task_start(self, task, is_conditional):
        self.task("task", task)

    def v2_playbook_on_handler_task_start(self, task):
        self.task("handler", task)

    def v2_playbook_on_notify(self, handler, host):
        self.of_host(host, "notify", kind(handler), handler.get_name())

    def v2_playbook_on_include(self, included):
        self.line("include", os.path.basename(included._filename), sorted(host.name for host in included._hosts), self._get_item_label(included._vars))

    def v2_playbook_on_no_hosts_matched(self):
        self.line("no hosts matched")

    def v2_playbook_on_no_hosts_remaining(self):
        self.line("no hosts remaining")

    def v2_playbook_on_stats(self, stats):
        self.line("stats", kind(stats), stats.custom)
        for host in sorted(stats.processed):
            self.line("   ", host, stats.summarize(host))

    def v2_runner_on_start(self, host, task):
        self.of_host(host, "start", self.number(task), kind(host))

    def v2_runner_on_ok(self, result):
        self.result("ok", result)

    def v2_runner_on_failed(self, result, ignore_errors=False):
        self.result("failed", result, bool(ignore_errors))

    def v2_runner_on_skipped(self, result):
        self.result("skipped", result)

    def v2_runner_on_unreachable(self, result):
        self.result("unreachable", result)

    def v2_runner_item_on_ok(self, result):
        self.result("item ok", result)

    def v2_runner_item_on_failed(self, result):
        self.result("item failed", result)

    def v2_runner_item_on_skipped(self, result):
        self.result("item skipped", result)

    def v2_runner_retry(self, result):
        self.result("retry", result)

    def v2_on_file_diff(self, result):
        diff = result._result.get("diff")
        if diff:
            self.of_host(result._host, "diff", [one["after"] for one in (diff if isinstance(diff, list) else [diff])])
