"""Runs one call of a filter, a test or a lookup."""
import re

from ansible.errors import AnsibleError

from hrun_bridge import ara, masking, runtime
from hrun_bridge.runtime import loaders
from hrun_bridge.values import from_wire, to_wire

# The call goes through Ansible's templar, which gives a plugin the context that it asks for.
EXPRESSIONS = {
    "filter": "hrun_subject | %s(*hrun_positional, **hrun_named)",
    "test": "hrun_subject is %s(*hrun_positional, **hrun_named)",
    "lookup": "query('%s', *hrun_positional, **hrun_named)",
}


def run(channel, request):
    if not re.fullmatch(r"\w+(\.\w+)*", request["name"]):
        raise AnsibleError("this is not the name of a plugin")
    loader = runtime.data_loader(channel, request["basedir"])
    templar = runtime.template.Templar(loader=loader, variables=runtime.variables(channel))
    names = {"hrun_" + part: from_wire(request[part], channel) for part in ("subject", "positional", "named")}
    masking.register(request["secrets"] or [])
    if request["op"] == "lookup" and request["name"].endswith("ara_api"):
        loaders.lookup_loader.get(request["name"], class_only=True)
        ara.provide()
    try:
        value = to_wire(runtime.evaluate(templar, EXPRESSIONS[request["op"]] % request["name"], names))
    finally:
        loader.cleanup_all_tmp_files()
    masking.note_documents(request["name"], value)
    return {"value": value}


def is_own(_channel, request):
    """Tells whether a filter or a test comes from the project, and not from Ansible."""
    try:
        plugin = getattr(loaders, request["kind"] + "_loader").get(request["name"])
    except (AnsibleError, KeyError):
        plugin = None
    path = getattr(plugin, "_original_path", None)
    return {"value": bool(path) and not runtime.is_ansibles(path) and "/ansible_collections/" not in path}
