"""Stands in for ansible-runner's callback: it writes the fields of its events that the tests compare."""
import json
import os

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "events"

    count = 0

    def write(self, event, task=None, **data):
        if task:
            data.update(task=task.name or task.action, task_action=task.action, task_path=task.get_path())
            if task._role:
                data["role"] = task._role.get_name()
        self.count += 1
        with open(os.path.join(os.environ["EVENTS"], "%d.json" % self.count), "w") as file:
            json.dump({"counter": self.count, "event": event, "event_data": data}, file, default=str)

    def v2_playbook_on_start(self, playbook):
        self.write("playbook_on_start")

    def v2_playbook_on_play_start(self, play):
        self.write("playbook_on_play_start", name=play.get_name(), pattern=",".join(play.hosts))

    def v2_playbook_on_no_hosts_matched(self):
        self.write("playbook_on_no_hosts_matched")

    def v2_playbook_on_no_hosts_remaining(self):
        self.write("playbook_on_no_hosts_remaining")

    def v2_playbook_on_task_start(self, task, is_conditional):
        self.write("playbook_on_task_start", task, name=task.get_name(), is_conditional=is_conditional)

    def v2_playbook_on_handler_task_start(self, task):
        self.v2_playbook_on_task_start(task, True)

    def v2_playbook_on_notify(self, handler, host):
        self.write("playbook_on_notify", host=host.get_name(), handler=handler.get_name())

    def v2_playbook_on_include(self, included):
        self.write("playbook_on_include", included_file=included._filename)

    def v2_playbook_on_stats(self, stats):
        names = "changed dark failures ignored ok processed rescued skipped".split()
        self.write("playbook_on_stats", artifact_data=stats.custom.get("_run", {}), **{name: getattr(stats, name) for name in names})

    def v2_runner_on_start(self, host, task):
        self.write("runner_on_start", task, host=host.get_name())

    def v2_runner_on_skipped(self, result):
        self.write("runner_on_skipped", result._task, host=result._host.get_name())

    def v2_on_file_diff(self, result):
        self.write("runner_on_file_diff", result._task, host=result._host.get_name())

    def v2_runner_on_failed(self, result, ignore_errors=False):
        self.result("runner_on_failed", result, ignore_errors=ignore_errors)

    def result(self, event, result, **data):
        self.write(event, result._task, host=result._host.get_name(), res=result._result, **data)


for kind in "on_ok on_unreachable item_on_ok item_on_failed item_on_skipped retry".split():
    setattr(CallbackModule, "v2_runner_" + kind, lambda self, result, kind=kind: self.result("runner_" + kind, result))
