"""Arguments with parts that hrun evaluates only if the plugin reads them.

The classes are a real dict and a real list, because plugins check for those. Python's own code
reads the storage of such a subclass directly, unless each method is replaced.
"""
from collections.abc import ItemsView, Mapping, ValuesView

import yaml.representer


class Pending:
    """A value that has not been fetched."""

    def __init__(self, fetch):
        self.fetch = fetch


def _fetching(base):
    def get(self, key):
        value = base.__getitem__(self, key)
        if isinstance(value, Pending):
            value = self[key] = value.fetch()
        return value

    return get


def _reading_all(base, name):
    def method(self, *args, **kwargs):
        for container in (self,) + args:
            if isinstance(container, LazyDict):
                list(container.values())
            elif isinstance(container, LazyList):
                list(container)
        return getattr(base, name)(self, *args, **kwargs)

    return method


class LazyDict(dict):
    __getitem__ = _fetching(dict)
    get = Mapping.get

    def __iter__(self):
        return dict.__iter__(self)  # being replaced, it makes dict() and update() use __getitem__

    def __reduce_ex__(self, _protocol):
        return dict, (), None, None, iter(self.items())

    def copy(self):
        return LazyDict(dict.items(self))

    __copy__ = copy

    def items(self):
        return ItemsView(self)

    def values(self):
        return ValuesView(self)

    def pop(self, key, *default):
        self.get(key)
        return dict.pop(self, key, *default)

    def setdefault(self, key, default=None):
        self.get(key)
        return dict.setdefault(self, key, default)


class LazyList(list):
    _item = _fetching(list)

    def __getitem__(self, index):
        if isinstance(index, slice):
            return LazyList(list.__getitem__(self, index))
        return self._item(index)

    def __iter__(self):
        index = 0
        while index < len(self):
            yield self[index]
            index += 1

    def __radd__(self, other):
        return other + list(self)

    def __reduce_ex__(self, _protocol):
        return list, (), None, iter(self)


for _name in "__eq__ __ne__ __or__ __ror__ __repr__ popitem".split():
    setattr(LazyDict, _name, _reading_all(dict, _name))
for _name in """__add__ __contains__ __eq__ __ge__ __gt__ __le__ __lt__ __mul__ __ne__ __repr__ __reversed__ __rmul__
        copy count index pop remove sort""".split():
    setattr(LazyList, _name, _reading_all(list, _name))
for _representer in (yaml.representer.SafeRepresenter, yaml.representer.Representer):
    _representer.add_representer(LazyDict, _representer.represent_dict)
    _representer.add_representer(LazyList, _representer.represent_list)
