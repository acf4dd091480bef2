"""ansible-core itself: its loaders, and everything that differs between its releases."""
import base64
import contextlib
import functools
import importlib
import inspect
import os
import sys
import tempfile
import traceback
from collections.abc import Mapping

from hrun_bridge import settings
from hrun_bridge.lazy import LazyDict, LazyList
from hrun_bridge.values import Variables

if settings["package"] and os.path.dirname(settings["package"]) not in sys.path:
    sys.path.append(os.path.dirname(settings["package"]))

from ansible.release import __version__ as version

RELEASE = tuple(int(part) for part in version.split(".")[:2])
if RELEASE < (2, 14):
    sys.exit("ansible-core %s is too old; install 2.14 or later" % version)
TAGS_TRUST = RELEASE >= (2, 19)  # only marked text is a template; before, all but marked text was
UNIFIES_RESULTS = RELEASE >= (2, 21)  # a result is an object; before, it was a dict

# Ansible reads the same ansible.cfg as hrun. It has no name for none.
with tempfile.NamedTemporaryFile(suffix=".cfg") as empty:
    os.environ["ANSIBLE_CONFIG"] = settings["config"] or empty.name
    from ansible import constants
if not settings["config"]:
    del os.environ["ANSIBLE_CONFIG"]

from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible.plugins import loader as loaders
from ansible.utils.collection_loader import AnsibleCollectionConfig
from ansible.utils.display import Display

if hasattr(loaders, "init_plugin_loader"):
    loaders.init_plugin_loader()
if not TAGS_TRUST:
    from ansible.utils.unsafe_proxy import wrap_var

warnings = []  # of the current request
replaces_module_utils = False  # the project has its own version of one of Ansible's, which may do anything on import
_owners = []
_playbooks = []


def _collect(_display, msg, *_args, **_kwargs):
    warnings.append(" ".join(str(msg).split()))


show_warning = Display.warning
Display.warning = _collect
Display.deprecated = lambda *_args, **_kwargs: None  # they are meant for the authors of plugins


@functools.lru_cache(None)
def is_ansibles(path):
    """Returns whether a file is a part of ansible-core."""
    return os.path.realpath(path).startswith(os.path.dirname(os.path.realpath(constants.__file__)) + os.sep)


def final(value):
    """Returns a value in which no text is a template, whichever delimiters a plugin uses."""
    return value if TAGS_TRUST else wrap_var(value)


def trusted(text):
    return template.trust_as_template(text) if TAGS_TRUST else text


def undefined(name):
    """Returns what stands for a variable that hrun cannot evaluate."""
    return trusted("{{ undef(hint='the variable %s cannot be evaluated') }}" % (name if name.isidentifier() else ""))


def unmet(name):
    """Returns what stands for a variable that needs something which the control node lacks.

    Evaluating it asks hrun for a name that ends the request. On a copy of the variables, it fails in a way
    that default does not catch.
    """
    name = name if name.isidentifier() else ""
    return trusted("{{ hrun_unmet_%s | mandatory('the variable %s cannot be evaluated') }}" % (name, name))


def search(owners, playbooks):
    """Makes the plugins of these playbooks and roles available."""
    global replaces_module_utils
    if playbooks != _playbooks:
        _playbooks[:] = playbooks
        AnsibleCollectionConfig.playbook_paths = playbooks
    for directory in owners:
        if directory not in _owners:
            _owners.append(directory)
            loaders.add_all_plugin_dirs(directory)
    own = os.path.join(os.path.dirname(constants.__file__), "module_utils")
    others = [path for path in loaders.module_utils_loader._get_paths(subdirs=False) if os.path.isdir(path) and not os.path.samefile(path, own)]
    replaces_module_utils = any(_names_in(path) & _names_in(own) for path in others)


def _names_in(directory):
    with contextlib.suppress(OSError):
        return {os.path.splitext(name)[0] for name in os.listdir(directory) if not name.startswith(("__", "."))}
    return set()


class _Vault:
    """Has hrun decrypt files, so that no password leaves it."""

    secrets = [("hrun", None)]

    def __init__(self, channel):
        self._channel = channel

    def decrypt(self, vaulttext, *_args, **_kwargs):
        text = vaulttext.decode() if isinstance(vaulttext, bytes) else str(vaulttext)
        return base64.b64decode(self._channel.ask("decrypt", text=text).get("data") or "")


def data_loader(channel, basedir):
    loader = DataLoader()
    loader.set_basedir(basedir)
    loader._vault = _Vault(channel)
    return loader


def evaluate(templar, expression, names):
    """Returns the value of one of our own expressions, given more variables."""
    if TAGS_TRUST:
        return templar.evaluate_expression(trusted(expression), local_variables=names)
    kept = []  # a template's own value would be text
    for name, value in names.items():  # the templar would read all of a variable, but not of what a function returns
        templar.available_variables[name] = lambda value=value: value
        expression = expression.replace(name, name + "()")
    templar.available_variables["hrun_keep"] = kept.append
    templar.template("{{ hrun_keep(%s) }}" % expression, convert_data=False)
    return kept[0]


def task_internals():
    return importlib.import_module("ansible._internal._task")


def task_context(task, host):
    """Returns the context in which newer releases expect an action to run."""
    if not TAGS_TRUST:
        return contextlib.nullcontext()
    context = task_internals().TaskContext
    if not hasattr(context, "create"):
        return context(task)
    named = {"host_name": host} if "host_name" in inspect.signature(context.create).parameters else {}
    return context.create(task=task, task_vars={}, **named)


def _teach_templar():
    """Has the templar accept Variables, and returns whether it does.

    Newer releases take only a plain dict, unless this private function lets a mapping pass.
    """
    if not TAGS_TRUST:
        return True
    try:
        bits = importlib.import_module("ansible._internal._templating._jinja_bits")
        lazy = importlib.import_module("ansible._internal._templating._lazy_containers")
        flatten, lazify = bits._flatten_and_lazify_vars, lazy._AnsibleLazyTemplateMixin._try_create
        lazy.register_known_types(Variables, LazyDict, LazyList)
    except (ImportError, AttributeError):
        return False

    with contextlib.suppress(AttributeError):  # without this, a plugin that returns one causes a warning
        bits._FINALIZE_FAST_PATH_EXACT_MAPPING_TYPES |= {LazyDict}
        bits._FINALIZE_FAST_PATH_EXACT_ITERABLE_TYPES |= {LazyList}

    class Layer(Mapping):
        def __init__(self, inner):
            self._inner = inner

        def __getitem__(self, name):
            return lazify({name: self._inner[name]})[name]

        def __iter__(self):
            return iter(self._inner)

        def __len__(self):
            return len(self._inner)

    bits._flatten_and_lazify_vars = lambda m: [Layer(m)] if isinstance(m, Variables) else [m] if isinstance(m, Layer) else flatten(m)
    return True


_ON_DEMAND = _teach_templar()


def variables(channel, path=()):
    """Returns the task's variables, or those at a path. If need be, it fetches them all."""
    found = Variables(channel, path)
    return found if _ON_DEMAND else found.plain()


def explain(error):
    """Returns the message of an exception, with those of its causes."""
    texts = []
    while error is not None and len(texts) < 5:
        text = str(error).strip() or type(error).__name__
        if not any(text in earlier for earlier in texts):
            texts.append(text)
        error = error.__cause__
    return ": ".join([text.rstrip(".") for text in texts[:-1]] + texts[-1:])


def locate(error):
    """Returns the message of an unexpected exception, with its type and its place."""
    frame = traceback.extract_tb(error.__traceback__)[-1]
    return "%s: %s (%s, line %s)" % (type(error).__name__, explain(error), frame.filename, frame.lineno)


def message_of(summary):
    """Returns the text of a warning or an error in a result, which newer releases wrap."""
    event = getattr(summary, "event", None)
    if event is None:
        return summary
    return getattr(event, "formatted_traceback", None) or event.msg
