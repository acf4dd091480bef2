#!/usr/bin/python
"""Runs a command line, as a module that hrun has to bridge."""
import subprocess

from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"line": {}})
module.exit_json(changed=True, rc=subprocess.call(module.params["line"], shell=True))
