"""Evaluates each template of a JSON file, and writes the list of their texts and errors."""
import json

from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        with open(self._task.args["src"], encoding="utf-8") as file:
            templates = json.load(file)
        with open(self._task.args["dest"], "w", encoding="utf-8") as file:
            json.dump([self._answer(template) for template in templates], file)
        return {}

    def _answer(self, template):
        try:
            return {"text": self._templar.template(trust_as_template(template))}
        except Exception as error:
            return {"error": str(error) or "failed"}
