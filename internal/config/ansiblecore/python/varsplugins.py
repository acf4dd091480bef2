"""Runs vars plugins for the inventory. One worker serves all hosts, so plugins keep their caches."""
import math
import os
from collections.abc import Iterable, Mapping

from ansible.errors import AnsibleError

from hrun_bridge import runtime
from hrun_bridge.cleartext import Witness
from hrun_bridge.runtime import loaders
from hrun_bridge.values import from_wire

_session = None


def run(channel, request):
    global _session
    if _session is None:
        _session = Session(channel, request["setup"])
    _session.entities.update(request["groups"] or [], request["hosts"] or [])
    return {"answers": _session.ask(request["stage"], request["path"], request["entities"]), "missing": _session.missing}


class Session:
    """Stands in for the loader of vars plugins. So Ansible decides which of them run and in which order,
    but their answers stay apart."""

    def __init__(self, channel, setup):
        from ansible.vars import plugins as dispatcher

        runtime.search([os.path.dirname(directory) for directory in setup["dirs"] or []], setup["playbooks"] or [])
        runtime.constants.VARIABLE_PLUGINS_ENABLED = setup["enabled"] or []
        runtime.constants.RUN_VARS_PLUGINS = setup["run"]
        self._witness = Witness()
        self._ignored = setup["ignored"] or []
        self._chosen = []
        # The server's own loader may know roles that the run has yet to include.
        self._plugins = loaders.PluginLoader("VarsModule", "ansible.plugins.vars", setup["search"], "vars_plugins")
        for directory in setup["dirs"] or []:
            self._plugins.add_directory(directory)
        self._dispatcher = dispatcher
        dispatcher.vars_loader = self
        self._loader = runtime.data_loader(self._witness.listening(channel), setup["basedir"])
        self.entities = Entities(self._witness)
        self.missing = []
        self._check(setup["enabled"] or [], setup["basedir"])

    def _check(self, enabled, path):
        """Reports the enabled plugins that would be left out in silence."""
        chosen = [plugin._original_path for plugin in self._choose("task", path)]
        for name in enabled:
            if name in self._ignored:
                continue
            file = self._plugins.find_plugin(name)
            if file and runtime.is_ansibles(file) and file not in chosen:
                raise AnsibleError("hrun cannot run the vars plugins of ansible-core %s" % runtime.version)
            if not file:
                self.missing.append(name)

    def __getattr__(self, name):
        return getattr(self._plugins, name)

    def get(self, name):
        plugin = None if name in self._ignored else self._plugins.get(name)
        return plugin and Candidate(plugin, self._chosen)

    def all(self, **options):
        return [Candidate(plugin, self._chosen) for plugin in self._plugins.all(**options)]

    def _choose(self, stage, path):
        del self._chosen[:]
        with self._witness.watching(None):
            self._dispatcher.get_vars_from_path(self._loader, path, [], stage)
        once = {plugin._original_path: plugin for plugin in self._chosen}
        return [plugin for plugin in once.values() if plugin.ansible_name not in self._ignored]

    def ask(self, stage, path, entities):
        """Returns the answer of each plugin. Without entities, it only names the plugins."""
        answers = []
        self._witness.note(path)
        for plugin in self._choose(stage, path):
            answer = {"plugin": plugin.ansible_name, "file": plugin._original_path, "builtin": is_builtin(plugin)}
            if entities is not None and not answer["builtin"]:
                answer["variables"] = self._call(plugin, path, self.entities.find(entities))
            answers.append(answer)
        return answers

    def _call(self, plugin, path, entities):
        try:
            with self._witness.watching(plugin._original_path):
                data = get_variables(plugin, self._loader, path, entities)
                self._loader.cleanup_all_tmp_files()
            if not isinstance(data, Mapping):
                raise AnsibleError("it has returned %s, not a mapping" % type(data).__name__)
            return to_node(data, lambda text: self._witness.is_secret(plugin._original_path, text))
        except (Exception, SystemExit) as error:
            kind = "" if isinstance(error, AnsibleError) else type(error).__name__ + ": "
            names = ", ".join(entity.name for entity in entities) or "a host without groups"
            message = "the vars plugin %s has failed for %s: %s%s" % (plugin.ansible_name, names, kind, runtime.explain(error))
            raise AnsibleError(message) from None


def is_builtin(plugin):
    return runtime.is_ansibles(plugin._original_path)


def get_variables(plugin, loader, path, entities):
    from ansible.vars import plugins as dispatcher

    if hasattr(dispatcher, "get_plugin_vars"):  # older releases also support an earlier interface
        return dispatcher.get_plugin_vars(loader, plugin, path, entities)
    return plugin.get_vars(loader, path, entities)


class Candidate:
    """A plugin that only notes that Ansible has chosen it. hrun reads group_vars and host_vars itself,
    so of the builtin plugin it needs only the position, at every stage."""

    def __init__(self, plugin, chosen):
        self._plugin, self._chosen = plugin, chosen

    def __getattr__(self, name):
        return getattr(self._plugin, name)

    def get_option(self, name):
        return "all" if is_builtin(self._plugin) else self._plugin.get_option(name)

    def get_vars(self, *_args):
        self._chosen.append(self._plugin)
        return {}


class Entities:
    """The hosts and groups, as Ansible's own objects."""

    def __init__(self, witness):
        self._witness = witness
        self._groups, self._hosts = {}, {}

    def group(self, name):
        from ansible.inventory.group import Group

        if name not in self._groups:
            group = self._groups[name] = Group("all")
            group.name = name  # hrun has already applied force_valid_group_names
            self._witness.note(name)
        return self._groups[name]

    def host(self, name):
        from ansible.inventory.host import Host

        if name not in self._hosts:
            self._hosts[name] = Host(name)
            self._witness.note(name)
        return self._hosts[name]

    def update(self, groups, hosts):
        for described in groups:
            group = self.group(described["name"])
            group.vars, group.priority = self._variables(described), described["priority"]
            for parent in described["parents"] or ["all"]:
                if group.name != "all":
                    self.group(parent).add_child_group(group)
        for described in groups:
            for name in described["hosts"] or []:
                self.group(described["name"]).add_host(self.host(name))
        for described in hosts:
            host = self.host(described["name"])
            host.vars, host.implicit = self._variables(described), described["implicit"]
            if described["groups"]:
                regroup(host, [self.group(name) for name in described["groups"]])

    def _variables(self, described):
        self._witness.note(described["public"])
        return from_wire(described["variables"])

    def find(self, entities):
        return [self.host(entities["host"])] if entities["host"] else [self.group(name) for name in entities["groups"] or []]


def regroup(host, groups):
    """Makes a host a member of exactly these groups, which include their ancestors."""
    for group in list(host.get_groups()):
        if group not in groups and group.name != "all":
            group.remove_host(host)
    for group in sorted(groups, key=lambda group: -group.depth):
        if group not in host.get_groups():
            group.add_host(host)


def to_node(value, is_secret):
    """Returns a value with what hrun must know of each scalar: whether it is a template, and a secret."""
    if value is None:
        return {"kind": "null"}
    if isinstance(value, bool):
        return {"kind": "boolean", "text": str(value).lower()}
    if hasattr(value, "_ciphertext"):
        return {"kind": "vault", "text": os.fsdecode(value._ciphertext)}
    if isinstance(value, Mapping):
        return {"kind": "mapping", "pairs": [[to_node(key, lambda _: False), to_node(item, is_secret)] for key, item in value.items()]}
    if isinstance(value, Iterable) and not isinstance(value, (str, bytes)) and not hasattr(value, "prefixlen"):
        items = sorted(value, key=str) if isinstance(value, (set, frozenset)) else value  # or plans and workers would disagree
        return {"kind": "list", "items": [to_node(item, is_secret) for item in items]}
    kind, text = scalar(value)
    return {"kind": kind, "text": text, "secret": is_secret(text)}


def scalar(value):
    if isinstance(value, int):
        return "number", str(int(value))
    if isinstance(value, float):
        text = repr(float(value))
        return "number", text if math.isfinite(value) else text.replace("inf", ".inf").replace("nan", ".nan")
    if isinstance(value, bytes):
        return "verbatim", bytes(value).decode("utf-8", "replace")
    if not isinstance(value, str):
        return "verbatim", str(value)  # such as a date
    text = str.encode(value, "utf-8", "replace").decode()
    if runtime.TAGS_TRUST:
        return "trusted" if runtime.template.is_trusted_as_template(value) else "verbatim", text
    return "verbatim" if hasattr(value, "__UNSAFE__") else "unmarked", text
