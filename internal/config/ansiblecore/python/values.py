"""The JSON form of values, and variables that are fetched from hrun on demand."""
import copy
from collections.abc import Iterable, Mapping

from hrun_bridge.channel import Refused
from hrun_bridge.lazy import LazyDict, LazyList, Pending

PAIRS = "__hrun_pairs__"  # a mapping with keys that are not text
LAZY = "__hrun_lazy__"  # the number under which hrun evaluates a value


def to_wire(value):
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value)
    if isinstance(value, bytes):
        return bytes(value).decode("utf-8", "replace")
    if isinstance(value, str):
        return str.encode(value, "utf-8", "replace").decode()
    if isinstance(value, Mapping):
        if all(isinstance(key, (str, bytes)) for key in value):
            return {to_wire(key): to_wire(item) for key, item in value.items()}
        return {PAIRS: [[to_wire(key), to_wire(item)] for key, item in value.items()]}
    if isinstance(value, Iterable) and not hasattr(value, "__ENCRYPTED__") and not hasattr(value, "prefixlen"):
        return [to_wire(item) for item in value]
    return str(value)  # such as a date, a vault value or a network


def from_wire(value, channel=None):
    """Returns a value that Ansible will not take for a template, whatever it looks like."""
    from hrun_bridge import runtime

    if isinstance(value, str):
        return runtime.final(value)
    if isinstance(value, list):
        items = [from_wire(item, channel) for item in value]
        return LazyList(items) if any(isinstance(item, Pending) for item in items) else items
    if isinstance(value, dict):
        if channel and list(value) == [LAZY]:
            return Pending(lambda: _fetch(channel, value[LAZY]))
        pairs = value[PAIRS] if list(value) == [PAIRS] else value.items()
        items = {from_wire(key): from_wire(item, channel) for key, item in pairs}
        return LazyDict(items) if any(isinstance(item, Pending) for item in items.values()) else items
    return value


def _fetch(channel, number):
    from ansible.errors import AnsibleUndefinedVariable

    try:
        return from_wire(channel.ask("lazy", number=number)["value"], channel)
    except Refused as error:
        raise AnsibleUndefinedVariable(str(error)) from None


class Variables(dict):
    """The variables of a task, or the part of hostvars at a path.

    Evaluating all of them would be slow, and would run lookups that the task does not use.
    Plugins expect a real dict, so this is one; it holds what has been fetched or assigned.
    """

    def __init__(self, channel, path=()):
        super().__init__()
        self._channel, self._path = channel, tuple(path)
        self._names, self._absent = None, set()

    def __missing__(self, name):
        from hrun_bridge import runtime

        if name in self._absent or not isinstance(name, str):
            raise KeyError(name)
        path = self._path + (name,)
        if path == ("vars",):
            return self
        if path == ("hostvars",) or self._path == ("hostvars",) and name in self._listed():
            return self._keep(name, Variables(self._channel, path))
        try:
            answer = self._channel.ask("variable", path=path)
        except Refused:
            answer = {"broken": True}
        if answer.get("defined"):
            return self._keep(name, from_wire(answer["value"]))
        if answer.get("unmet"):
            return runtime.unmet(name)
        if answer.get("broken") or self._names is not None and name in self._names:
            return runtime.undefined(name)  # as in Ansible, only using it is an error
        self._absent.add(name)
        raise KeyError(name)

    def _keep(self, name, value):
        return dict.setdefault(self, name, value)

    def _listed(self):
        if self._names is None:
            self._names = dict.fromkeys(self._channel.ask("names", path=self._path).get("names") or ())
            if not self._path:
                self._names["hostvars"] = None
        return self._names

    def __iter__(self):
        listed = [name for name in self._listed() if name not in self._absent]
        return iter(dict.fromkeys(listed + list(dict.keys(self))))

    def __contains__(self, name):
        try:
            self[name]
        except KeyError:
            return False
        return True

    def __delitem__(self, name):
        self.pop(name)

    def __len__(self):
        return sum(1 for _ in self)

    def __bool__(self):
        return True

    def __repr__(self):
        return repr(dict(self.items()))

    def __or__(self, other):
        both = self.copy()
        both.update(other)
        return both

    def __deepcopy__(self, memo):
        twin = self.copy()
        for name, value in dict.items(self):
            twin[name] = copy.deepcopy(value, memo)
        return twin

    def copy(self):
        twin = Variables(self._channel, self._path)
        twin._names, twin._absent = self._names, set(self._absent)
        for name, value in dict.items(self):
            twin[name] = value
        return twin

    __copy__ = copy

    def plain(self):
        return {name: value.plain() if isinstance(value, Variables) else value for name, value in self.items() if value is not self}

    def pop(self, name, *default):
        if name in self:
            value = self[name]
            dict.pop(self, name, None)
            self._absent.add(name)
            return value
        return dict.pop(self, name, *default)

    def setdefault(self, name, default=None):
        if name not in self:
            self[name] = default
        return self[name]

    get, keys, items, values = Mapping.get, Mapping.keys, Mapping.items, Mapping.values
