"""Tests the private interfaces of ansible-core that the bridge relies on. It runs in a worker of its own.

Callbacks and vars plugins have their tests where they are loaded.
"""
import base64
import json
import os
import subprocess
import sys
import tempfile

from ansible.errors import AnsibleError

from hrun_bridge import action, masking, templating
from hrun_bridge.runtime import loaders

UNTRUSTED = "{{ 6 * 7 }}"
SECRET = "the secret of the test"
MODULE = """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"key": {"no_log": True}}, supports_check_mode=True, no_log=True)
module.exit_json(checks=module.check_mode, key=module.params["key"])
"""


class Hrun:
    """Answers in place of hrun. The host is the control node."""

    VARIABLES = {"said": UNTRUSTED, "ansible_python_interpreter": sys.executable}

    def ask(self, op, **fields):
        if op == "names":
            return {"names": [] if fields["path"] else list(self.VARIABLES)}
        if op == "variable":
            name = fields["path"][0]
            return {"defined": name in self.VARIABLES, "value": self.VARIABLES.get(name)}
        expect(op in ("exec", "module"), "a module is not piped to its interpreter")
        program = base64.b64decode(fields["data"])
        if op == "module":
            program += repr(fields["library"]).encode() + base64.b64decode(fields["rest"])
        ended = subprocess.run([sys.executable, "-I"], input=program, capture_output=True)
        return {"status": ended.returncode, "data": base64.b64encode(ended.stdout), "stderr": base64.b64encode(ended.stderr)}


def expect(holds, otherwise):
    if not holds:
        raise AnsibleError(otherwise)


def run(_channel, request):
    if request["part"] == "templates":
        test_templates()
    else:
        test_actions()
        if request["thorough"]:  # building a module takes half a second
            test_modules()
    return {}


def test_templates():
    request = {"op": "lookup", "name": "ansible.builtin.vars", "basedir": "/", "subject": None, "positional": ["said"], "named": {}, "secrets": []}
    expect(templating.run(Hrun(), request)["value"] == [UNTRUSTED], "a lookup does not get a variable as it is")
    masking.register([SECRET])
    expect(SECRET in masking.take() or not masking.REGISTERS, "the secrets of plugins would not be masked")


def test_actions():
    result = run_task("ansible.builtin.fail", msg=UNTRUSTED)
    expect(result.get("failed") and result.get("msg") == UNTRUSTED, "an action plugin does not get its arguments as they are")


def test_modules():
    with tempfile.TemporaryDirectory() as directory:
        with open(os.path.join(directory, "hrun_selftest.py"), "w") as file:
            file.write(MODULE)
        loaders.module_loader.add_directory(directory)
        result = run_task("hrun_selftest", key=SECRET)
    expect(not result.get("failed"), "a module does not run: %s" % result.get("msg"))
    expect(result.get("checks"), "a module is not told of check mode")
    expect(SECRET in masking.take() or SECRET not in json.dumps(result), "the secrets of modules would not be masked")


def run_task(name, **arguments):
    target = {"name": "localhost", "address": "localhost", "local": True, "delegated": False, "implicit": True, "unprivileged": False, "python": ""}
    request = {"name": name, "arguments": arguments, "target": target, "collections": None, "role": "", "basedir": "/", "search": [],
               "check": True, "diff": False, "no_log": False, "async": 0}
    return action.run(Hrun(), request)["value"]
