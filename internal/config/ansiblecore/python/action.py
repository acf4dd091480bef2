"""Runs one task: its action plugin, or else its module.

hrun has evaluated the task's arguments and keywords, and judges the result.
"""
import contextlib
import functools
import importlib
import os
import sys
import types
from collections.abc import Mapping

from ansible.errors import AnsibleError
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.play_context import PlayContext
from ansible.playbook.task import Task

from hrun_bridge import ara, libraries, masking, runtime
from hrun_bridge.connection import Connection
from hrun_bridge.runtime import loaders
from hrun_bridge.values import from_wire, to_wire

DISCOVERED = "discovered_interpreter_python"
DROPPED = ("deprecations", "invocation")  # from results; the second repeats the arguments, which may be secret
NO_LOG = "_ansible_no_log"  # the only one of Ansible's internal keys that hrun reads
VARIABLES = "_ansible_variables"  # our own key, for those that an action plugin has registered
PLAIN = "ansible.legacy.normal"  # the action plugin of a module without one


def search_list(collections):
    if not collections:
        return None
    return collections + [name for name in ["ansible.legacy"] if name not in collections]


def resolve(name, collections):
    """Returns the name of the action plugin that runs a task, and the task's full name."""
    module = loaders.module_loader.find_plugin_with_context(name, collection_list=collections)
    if module.resolved and module.action_plugin:
        return module.action_plugin, module.resolved_fqcn
    action = loaders.action_loader.find_plugin_with_context(name, collection_list=collections)
    if action.resolved:
        return name, action.resolved_fqcn
    if module.resolved:
        return PLAIN, module.resolved_fqcn
    raise AnsibleError("ansible-core %s has no module %s; check its name, or install its collection" % (runtime.version, name))


def is_plain(_channel, request):
    """Answers whether a task would run only the code of ansible-core on the control node. It loads no plugin."""
    runtime.search(request["owners"] or [], request["playbooks"] or [])
    collections = search_list(request["collections"])
    try:
        plugin_name, _full_name = resolve(request["name"], collections)
        return {"plain": plugin_name == PLAIN and runtime.is_ansibles(loaders.action_loader.find_plugin(PLAIN, collection_list=collections))}
    finally:
        del runtime.warnings[:]  # the task has its own


@functools.lru_cache(None)
def warm_up():
    """Loads what Ansible loads in the course of any task."""
    libraries.install()
    loaders.shell_loader.get("sh")
    Task(block=Block(play=Play())).squash()
    for direction in ("c2m", "m2c"):
        with contextlib.suppress(ImportError):  # before 2.19
            importlib.import_module("ansible.module_utils._internal._json._profiles._module_legacy_" + direction)


def make_task(request, loader, collections, full_name):
    play = Play()
    task = Task(block=Block(play=play))
    task.set_loader(loader)
    task.squash()  # from now on, its attributes are plain values
    task.name, task.action, task.args = request["name"], request["name"], from_wire(request["arguments"])
    task.collections, task.environment = collections, []  # hrun exports the environment
    task.check_mode, task.diff, task.no_log = request["check"], request["diff"], request["no_log"]
    task.async_val, task.poll = request["async"], 0
    task.delegate_to = request["target"]["name"] if request["target"]["delegated"] else None
    setattr(task, "_resolved_action" if runtime.TAGS_TRUST else "resolved_action", full_name)
    task.get_search_path = lambda: list(request["search"])
    if request["role"]:
        name = os.path.basename(request["role"])
        task._role = types.SimpleNamespace(_role_path=request["role"], _role_name=name, get_name=lambda *_a, **_k: name)
    return task


def make_variables(channel, target, reads_facts):
    """Returns the task's variables, and among them those of the host that it runs on."""
    variables = of_target = runtime.variables(channel)
    if target["delegated"]:
        of_target = runtime.variables(channel, ("ansible_delegated_vars", target["name"]))
        variables["ansible_delegated_vars"] = {target["name"]: of_target}
    facts = of_target.get("ansible_facts") if reads_facts else None
    of_target["ansible_facts"] = facts = facts if isinstance(facts, dict) else {}
    for name in [name for name in facts if str(name).startswith("discovered_interpreter_")]:
        del facts[name]  # the task may run elsewhere than the module that has returned it
    if target["python"]:
        facts[DISCOVERED] = runtime.final(target["python"])
    if target["implicit"]:
        of_target.setdefault("ansible_python_interpreter", sys.executable)
    return variables, of_target


def make_connection(channel, context, target, variables):
    connection = Connection(context, channel, target)
    shell = connection._shell
    names = runtime.constants.config.get_plugin_vars("shell", shell._load_name)
    options = {name: variables[name] for name in names if name in variables}
    if target["unprivileged"]:  # such a user often has no home to write to
        options.setdefault("ansible_remote_tmp", "/var/tmp")
    shell.set_options(var_options=options)
    return connection


def run(channel, request):
    target, collections = request["target"], search_list(request["collections"])
    plugin_name, full_name = resolve(request["name"], collections)
    loader = runtime.data_loader(channel, request["basedir"])
    task = make_task(request, loader, collections, full_name)
    variables, of_target = make_variables(channel, target, reads_facts=plugin_name != PLAIN)

    context = PlayContext()
    context.check_mode, context.diff, context.no_log = task.check_mode, task.diff, task.no_log
    context.remote_addr, context.remote_user, context.become = target["address"], None, False
    context.connection = "local" if target["local"] else "ssh"
    with runtime.task_context(task, target["name"]):
        registered = accept_variables()
        ara.provide(task._parent._play)
        plugin = loaders.action_loader.get(
            plugin_name, task=task, connection=make_connection(channel, context, target, of_target), play_context=context,
            loader=loader, templar=runtime.template.Templar(loader=loader, variables=variables), shared_loader_obj=loaders,
            collection_list=collections)
        try:
            result = plugin.run(task_vars=variables)
        except AnsibleError as error:
            result = result_of(error)
            registered = {}
        finally:
            plugin.cleanup()
            loader.cleanup_all_tmp_files()
    if not isinstance(result, dict):
        raise AnsibleError("the action plugin has returned %s instead of a dict" % type(result).__name__)
    plain = plugin_name == PLAIN and runtime.is_ansibles(plugin._original_path)
    result = to_wire(with_variables(tidy(result, target), registered))
    masking.note_values(full_name, [result.get("ansible_facts"), result.get(VARIABLES)])
    return {"value": result, "text": of_target["ansible_facts"].get(DISCOVERED) or "", "plain": plain}


def accept_variables():
    """Returns the mapping in which an action plugin registers variables, by their layer."""
    if not runtime.UNIFIES_RESULTS:
        return {}
    internals = runtime.task_internals()
    pending = internals.TaskContext.current().pending_changes = internals.PendingChanges()
    return pending.register_host_variables


def with_variables(result, registered):
    if has_template(registered):
        raise AnsibleError("the action plugin has set a variable to a template, which hrun cannot evaluate later")
    if registered:
        result[VARIABLES] = {layer.name: registered[layer] for layer in sorted(registered)}
    return result


def has_template(value):
    if isinstance(value, (Mapping, list)):
        return any(map(has_template, value.values() if isinstance(value, Mapping) else value))
    return isinstance(value, str) and runtime.template.is_trusted_as_template(value) and ("{{" in value or "{%" in value)


def result_of(error):
    """Returns the result of an action that has failed or was skipped by raising an error."""
    if hasattr(error, "as_task_result"):
        result = error.as_task_result(runtime.task_internals().UnifiedTaskResult(is_module=False)).as_result_dict()
        if error.omit_failed_key:  # the action has not run
            result["skipped"] = True
    else:
        result = dict(getattr(error, "result_contribution", None) or getattr(error, "result", None) or {})
    result.setdefault("msg", runtime.explain(error))
    if not result.get("skipped"):
        result["failed"] = True
    return result


def tidy(result, target):
    result = {key: value for key, value in result.items() if key == NO_LOG or not str(key).startswith("_ansible_") and key not in DROPPED}
    runtime.warnings.extend(str(runtime.message_of(warning)) for warning in result.pop("warnings", None) or ())
    if "exception" in result:
        result["exception"] = runtime.message_of(result["exception"])
    if target["delegated"] and isinstance(result.get("ansible_facts"), dict):
        result["ansible_facts"].pop(DISCOVERED, None)
    return result
