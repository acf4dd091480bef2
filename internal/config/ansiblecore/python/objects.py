"""Builds the objects that callbacks get, from hrun's descriptions.

Nothing is loaded from the project's files, which hold what hrun masks.
"""
import contextlib
import copy
import functools
import importlib
import os
from collections.abc import Mapping

from ansible import context
from ansible.executor import task_result
from ansible.executor.stats import AggregateStats
from ansible.inventory import host as inventory_host
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.handler import Handler
from ansible.playbook.handler_task_include import HandlerTaskInclude
from ansible.playbook.included_file import IncludedFile
from ansible.playbook.play import Play
from ansible.playbook.role import Role
from ansible.playbook.role_include import IncludeRole
from ansible.playbook.task import Task
from ansible.playbook.task_include import TaskInclude
from ansible.vars import manager

from hrun_bridge import runtime

SECTIONS = ("pre_tasks", "tasks", "post_tasks", "handlers")
EVALUATED = ("name", "hosts")  # the keywords of a play that may hold what a host has said
STATUS = ("changed", "failed", "skipped", "unreachable")


class Snapshot:
    """Notices changes to the keywords of an object, or to a mapping."""

    def __init__(self, label, subject):
        self._label, self._kind = label, type(subject)
        if isinstance(subject, dict):
            self._now, self._keys = subject, None
        else:
            self._now, self._keys = vars(subject), _keys_of(type(subject))
        self._then = _copy(self._now)

    def changed(self):
        """Returns what has changed since the last call, or None."""
        if self._now == self._then:
            return None
        then, self._then = self._then, _copy(self._now)
        for key in self._keys or {**then, **self._now}:
            before, after = then.get(key), self._now.get(key)
            if self._keys is None and (before != after or (key in then) != (key in self._now)):
                return "%s of %s" % (key, self._label)
            if before != after and (key in then or not self._is_default(key.lstrip("_"), after)):
                return "%s of %s" % (key.lstrip("_"), self._label)
        return None

    def _is_default(self, name, value):
        """Reading a keyword that is not set may store its default."""
        return name == "loop_control" or hasattr(self._kind, "fattributes") and value == _defaults(self._kind).get(name)


@functools.lru_cache(None)
def _keys_of(kind):
    """Returns the attributes that decide what a run does."""
    return ["_" + name for name in getattr(kind, "fattributes", ()) if name != "name"] + ["_entries", "_task_blocks", "_subset", "_restriction", "vars", "hosts"]


def _copy(value):
    if isinstance(value, dict):
        return {key: _copy(item) for key, item in value.items()}
    return [_copy(item) for item in value] if isinstance(value, list) else value


def _written(value):
    """Returns a value of the project in which only its own templates can be evaluated."""
    if isinstance(value, list):
        return [_written(item) for item in value]
    if isinstance(value, dict):
        text = value.get("__ansible_unsafe")
        is_marked = len(value) == 1 and isinstance(text, str)
        return runtime.final(text) if is_marked else {key: _written(item) for key, item in value.items()}
    return runtime.trusted(value) if isinstance(value, str) and "{" in value else value


class Host(inventory_host.Host):
    """Fetches its variables when a plugin first reads them."""

    def __init__(self, name, world):
        super().__init__(name)
        self._world, self._own = world, None

    @property
    def vars(self):
        if self._own is None:
            self._own = self._world.host_variables(self.name)
        return self._own

    @vars.setter
    def vars(self, value):
        if getattr(self, "_world", None):
            self._world.altered.append("the variables of the host " + self.name)
        self._own = value


class VariableManager(manager.VariableManager):
    """Has the variables as they are written. Ansible's own would read files, and run vars plugins."""

    def __init__(self, world, extra):
        self._world, self._loader, self._inventory = world, world.loader, world.inventory
        self._extra_vars = extra
        self._options_vars = manager.load_options_vars(runtime.version)
        self._hostvars = None
        self._fact_cache, self._vars_cache, self._nonpersistent_fact_cache = {}, {}, {}

    def get_vars(self, play=None, host=None, task=None, *_args, **_kwargs):
        described = self._world.described.get(id(play), {})
        found = _written(described.get("defaults") or {})
        if host:
            found.update(host.get_vars())
        found.update(_written(described.get("variables") or {}))
        for owner in (play, task):
            found.update(owner.vars if owner else {})
        found.update(self._extra_vars)
        found.update(self._options_vars, groups=self._inventory.get_groups_dict(), playbook_dir=self._loader.get_basedir())
        if play:
            hosts = [one.name for one in self._inventory.get_hosts(play.hosts or "all")]
            found.update(dict.fromkeys(("ansible_play_hosts_all", "ansible_play_hosts", "ansible_play_batch"), hosts))
            found.update(ansible_play_name=play.get_name(), role_names=[role.get_name() for role in play.roles])
        found = _copy(found)
        found["hostvars"] = _HostVars(self)
        return dict(found, vars=found)

    def _refuse(self, host, *_args, **_kwargs):
        self._world.altered.append("the variables of the host %s" % host)

    set_host_variable = set_host_facts = set_nonpersistent_facts = clear_facts = _refuse


class _HostVars(Mapping):
    def __init__(self, variables):
        self._variables = variables

    def __getitem__(self, name):
        return self._variables.get_vars(host=self._variables._inventory.hosts[name])

    def __iter__(self):
        return iter(self._variables._inventory.hosts)

    def __len__(self):
        return len(self._variables._inventory.hosts)


class _FileCache(dict):
    """Lists the files that hrun has read, which ARA records, but does not have their content."""

    names = ()

    def keys(self):
        return dict.fromkeys([*self.names, *self]).keys()


class World:
    """The inventory, the variables and the plays of a run."""

    def __init__(self, request, ask):
        self._ask = ask
        self.altered = []  # what plugins have tried to change
        self.described = {}  # plays, by id()
        self.loader = DataLoader()
        self.loader._FILE_CACHE = _FileCache()
        self.inventory = InventoryManager(self.loader, sources=list(request["cli"]["inventory"]), parse=False)
        self.variables = VariableManager(self, _written(request["extra"]))
        self._arguments = context.CLIARGS
        self._always_watched = [
            Snapshot("the extra variables", self.variables._extra_vars),
            Snapshot("the variable manager", vars(self.variables)),
            Snapshot("the command line", vars(self._arguments)),
        ]
        self.watched = []  # after each call
        self.watched_at_start = []  # of a playbook or a play
        self._hosts, self._plays, self._roles = {}, {}, {}
        self._watched_inventory, self._watched_hosts = [], []

    def forget_plays(self, lasting):
        """Stops watching the plays that have ended."""
        self.watched_at_start = list(lasting)

    def changes(self, at_start, *more):
        """Returns what has changed since the last call. Looking at all tasks and hosts takes time."""
        if context.CLIARGS is not self._arguments:
            self._arguments = context.CLIARGS
            self.altered.append("the command line")
        snapshots = [*self._always_watched, *self.watched, *more, *(self.watched_at_start + self._watched_inventory + self._watched_hosts if at_start else ())]
        found, self.altered = self.altered, []
        return found + [change for change in map(Snapshot.changed, snapshots) if change]

    def host(self, name):
        if name not in self._hosts:
            self._hosts[name] = Host(name, self)
        return self._hosts[name]

    def host_variables(self, name):
        found = _written(self._ask(name))
        self._watched_hosts.append(Snapshot("the host " + name, found))
        return found

    def update(self, surroundings):
        """Takes over the files and the inventory as they are now."""
        self.loader._FILE_CACHE.names = surroundings["files"] or ()
        data = self.inventory._inventory
        for name, members in surroundings["groups"].items():
            group = data.groups[data.add_group(name)]
            if name != "all":
                data.groups["all"].add_child_group(group)
            for member in members or ():
                group.add_host(data.hosts.setdefault(member, self.host(member)))
        data._groups_dict_cache = {}
        self.inventory._subset = surroundings["limit"]
        self.inventory.clear_caches()
        self._watched_inventory = [Snapshot("the inventory", subject) for subject in (self.inventory, data.hosts, data.groups)]
        self._watched_inventory += [Snapshot("the group " + name, group) for name, group in data.groups.items()]

    def playbook(self, message):
        book = Playbook(self.loader)
        book._file_name = message["file"]
        book._basedir = os.path.dirname(os.path.abspath(message["file"]))
        self.loader.set_basedir(book._basedir)
        book._entries = [self.play(play) for play in message["plays"] or ()]
        self.watched_at_start.append(Snapshot("the playbook", book))
        return book

    def play(self, described):
        """Returns a play with its tasks as they are written."""
        play = Play()
        play._uuid = self._plays.setdefault(described["key"], play._uuid)
        self._fill(play, described)
        play.serial = [int(size) if size.isdecimal() else size for size in play.serial]
        self.described[id(play)] = dict(described, play=play)  # it must stay alive, or another gets its id
        for section in SECTIONS:
            setattr(play, section, [self._block(play, None, entry) for entry in described[section] or ()])
        play.roles = []
        for entry in described["roles"] or ():
            role = self._role(play, entry["role"], fresh=True)
            role._task_blocks = [self._block(play, None, entry)]
            play.roles.append(role)
            self.watched_at_start.append(Snapshot("the role " + role.get_name(), role))
        self.watched_at_start.append(Snapshot("the play " + play.get_name(), play))
        return play

    def _block(self, play, parent, described):
        block = Block(play=play, parent_block=parent)
        for section, entries in (described.get("sections") or {"block": [described]}).items():
            setattr(block, section, [self._entry(play, block, entry) for entry in entries or ()])
        self.watched_at_start.append(Snapshot("a block", block))
        return block

    def _entry(self, play, block, described):
        if described.get("sections"):
            return self._block(play, block, described)
        task = self.task(play, described, block)
        self.watched_at_start.append(Snapshot("the task " + task.get_name(), task))
        return task

    def _role(self, play, described, fresh=False):
        key = (play._uuid, described["dir"])
        if fresh or key not in self._roles:
            role = self._roles[key] = Role(play=play)
            role._role_name, role._role_path, role._role_collection = described["name"], described["dir"], described["collection"] or None
            role._loader, role._variable_manager = self.loader, self.variables
        return self._roles[key]

    def task(self, play, described, block=None):
        module = described["module"]
        if module == "include_role":
            kind = IncludeRole
        elif module in ("include_tasks", "include"):
            kind = HandlerTaskInclude if described["handler"] else TaskInclude
        else:
            kind = Handler if described["handler"] else Task
        role = self._role(play, described["role"]) if described.get("role") else None
        task = kind(block=block or Block(play=play, role=role), role=role)
        self._fill(task, described)
        if kind is IncludeRole:
            task._role_name = task.args.get("name")
        is_computed = isinstance(getattr(Task, "resolved_action", None), property)
        setattr(task, "_resolved_action" if is_computed else "resolved_action", _resolved(task.action))
        return task

    def _fill(self, subject, described):
        subject._loader, subject._variable_manager = self.loader, self.variables
        for name, value in described["keywords"].items():
            if name in subject.fattributes:
                setattr(subject, name, runtime.final(value) if name in EVALUATED else _written(value))
        subject._ds = _Source(described["keywords"], described["file"], described["line"])
        if runtime.TAGS_TRUST and os.path.isabs(described["file"]):
            origin = importlib.import_module("ansible._internal._datatag._tags").Origin
            subject._origin = origin(path=described["file"], line_num=described["line"] or None)


@functools.lru_cache(None)
def _resolved(action):
    """Returns the name of an action with its collection, or as it is if only hrun knows it."""
    for loader in (runtime.loaders.module_loader, runtime.loaders.action_loader):
        with contextlib.suppress(Exception):
            found = loader.find_plugin_with_context(action)
            if found.resolved:
                return found.resolved_fqcn or action
    return action


class _Source(dict):
    """What an object was read from."""

    def __init__(self, keywords=(), file="", line=0):
        super().__init__(keywords)
        if file:
            self._data_source, self._line_number = file, line
            self.ansible_pos = (file, line, 0)


def rename(task, title):
    """Gives a task the name that it has on one host."""
    name = title.removeprefix(task._role.get_name() + " : ") if task._role else title
    if task.name:
        task.name = runtime.final(name)
    elif isinstance(task, IncludeRole):
        task._role_name = name.removeprefix(task.action + " : ")


def result(host, started, message):
    """Returns a result, whose task has the keywords as they have turned out for the host."""
    task = copy.copy(started)
    rename(task, message["title"])
    task.no_log, task.ignore_errors, task.delegate_to = message["hidden"], message["ignored"], runtime.final(message["delegate"]) or None
    if message["hidden"]:
        task.args = {}
    values = runtime.final(message["values"])
    for part in [values, *(values["results"] if message["loops"] else ())]:
        item = part.get(part.get("ansible_loop_var"))
        if "_ansible_item_label" in part and part["_ansible_item_label"] == str(item):  # hrun has it as text
            part["_ansible_item_label"] = item
        if runtime.TAGS_TRUST:
            _adapt(part, message["why"])
    if runtime.UNIFIES_RESULTS:
        return runtime.task_internals().HostTaskResult(host=host, task=task, utr=_unified(values, message["loops"]))
    kind = task_result._RawTaskResult if runtime.TAGS_TRUST else task_result.TaskResult
    return kind(host, task, values, _fields(task))


def _unified(values, loops):
    """Returns the object for a result. Ansible gets only the status, so that it converts no other value."""
    rest = dict(values)
    status = {key: bool(rest.pop(key, False)) for key in STATUS}
    status.update(exception=rest.pop("exception", None), msg=rest.get("msg"))
    unified = runtime.task_internals().UnifiedTaskResult.from_action_result_dict(status)
    if loops:
        unified.loop_results = [_unified(item, False) for item in rest.pop("results")]
    unified.result_data.update(rest)
    return unified


def _adapt(values, why):
    """Newer releases have objects for these keys. hrun has shown the warnings itself."""
    for key in ("warnings", "deprecations", "exception"):
        values.pop(key, None)
    if why and (values.get("failed") or values.get("unreachable")):
        with contextlib.suppress(ImportError, AttributeError, TypeError):
            messages = importlib.import_module("ansible.module_utils._internal._messages")
            values["exception"] = messages.ErrorSummary(event=messages.Event(msg="Task failed: " + why))


def _fields(task):
    """Returns the keywords of a task. Ansible's own way is slow, because it asks the task's parents."""
    own = vars(task)
    written = {name: own["_" + name] for name in task.fattributes if "_" + name in own}
    return {**_defaults(type(task)), **written, "uuid": task._uuid}


@functools.lru_cache(None)
def _defaults(kind):
    blank = kind()
    return {name: getattr(blank, name) for name in kind.fattributes if name != "loop_control"}


def included_file(task, message, hosts):
    variables = {} if message["label"] is None else {"_ansible_item_label": runtime.final(message["label"])}
    included = IncludedFile(message["name"], {}, variables, task, isinstance(task, IncludeRole))
    included._hosts = hosts
    return included


def stats(message):
    made = AggregateStats()
    for host, counts in message["hosts"].items():
        for name, count in counts.items():
            if count:
                made.processed[host] = 1
                getattr(made, "dark" if name == "unreachable" else name)[host] = count
    made.custom = {host or "_run": runtime.final(values) for host, values in (message["custom"] or {}).items()}
    return made
