"""Evaluates templates with Ansible.

Standard input is a JSON list of cases, each with a template, its variables as
JSON text, and whether jinja2_native is on. Standard output is a JSON list with
the repr of each value, or null if the template fails.
"""
import functools
import json
import sys

from ansible.parsing.dataloader import DataLoader
from ansible.template import AnsibleNativeEnvironment, Templar

classic = Templar(DataLoader())
native = Templar(DataLoader())
native.jinja2_native, native.environment = True, AnsibleNativeEnvironment()
native.environment.globals.update(classic.environment.globals)
for each in classic, native:  # compiling takes most of the time
    each.environment.from_string = functools.cache(each.environment.from_string)


def evaluate(case):
    classic.available_variables = native.available_variables = json.loads(case["Variables"])
    try:
        return repr((native if case["Native"] else classic).do_template(case["Template"], convert_data=True))
    except Exception:
        return None


json.dump([evaluate(case) for case in json.load(sys.stdin)], sys.stdout)
