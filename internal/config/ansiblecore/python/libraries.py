"""Spares Ansible from finding and parsing the same libraries again for each module.

To build a module's payload, Ansible parses every file in it, only to find its imports. Here it gets
an outline instead: the syntax tree without the statements that it ignores. Outlines are stored by
the digest of their source in Ansible's temporary directory, where all workers find them.
"""
import ast
import contextlib
import hashlib
import os
import pickle

from hrun_bridge import runtime

CHECKED = (2, 22)  # a later release may build payloads in another way; try it with testdata/payloads.py
BLOCKS = ("body", "orelse", "finalbody", "handlers", "cases")
ASSIGNED = (b"METADATA", b"EmbedManager")  # Ansible also reads the assignments with these names

_known = {}  # by digest


def install():
    from ansible.executor import module_common

    if runtime.RELEASE <= CHECKED:
        module_common.compile = _compile
        _locate_once(module_common.LegacyModuleUtilLocator)


def _locate_once(locator):
    """Has Ansible remember where its own libraries are, unless the project has some too, which a task may change."""
    locate, found = locator.__init__, {}

    def remembering(self, name, mu_paths=None, **options):
        if not mu_paths or not all(map(runtime.is_ansibles, mu_paths)):
            locate(self, name, mu_paths=mu_paths, **options)
            return
        key = name, tuple(options.items())
        if key in found:
            vars(self).update(found[key])
            return
        locate(self, name, mu_paths=mu_paths, **options)
        if self.found and not self.redirected:
            found[key] = dict(vars(self))

    locator.__init__ = remembering


def _compile(source, name, *args, **kwargs):
    if args != ("exec", ast.PyCF_ONLY_AST) or kwargs or not isinstance(source, bytes):
        return compile(source, name, *args, **kwargs)
    digest = hashlib.sha256(source).hexdigest()
    if digest not in _known:
        _known[digest] = _stored(os.path.join(runtime.constants.DEFAULT_LOCAL_TMP, "outline-" + digest), source, name)
    return _known[digest]


def _stored(path, source, name):
    """Returns the outline in a file, which it writes if that is missing."""
    with contextlib.suppress(OSError), open(path, "rb") as file:
        return pickle.load(file)
    tree = ast.parse(source, name)
    _prune(tree, keeps_assignments=any(word in source for word in ASSIGNED))
    partial = "%s.%d" % (path, os.getpid())
    with contextlib.suppress(OSError, RecursionError):  # the next worker parses it again
        with open(partial, "wb") as file:
            pickle.dump(tree, file)
        os.rename(partial, path)
    return tree


def _prune(node, keeps_assignments=False):
    """Removes the statements that have no import, and returns whether the node has one."""
    found = isinstance(node, (ast.Import, ast.ImportFrom))
    for field in BLOCKS:
        block = getattr(node, field, None)
        if block:
            block[:] = [each for each in block if _prune(each) or keeps_assignments and isinstance(each, ast.Assign)]
            found = found or bool(block)
    return found
