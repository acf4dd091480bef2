"""Collects the secrets that hrun has to mask. They go with the next message of a worker.

Since 2.22, modules no longer remove secrets from their results. Like all plugins, they register them.
"""
import contextlib
import importlib
import re
from collections.abc import Mapping

import yaml

from hrun_bridge import runtime

REGISTERS = runtime.RELEASE >= (2, 22)
DECRYPTING = ("community.sops.sops", "community.sops.decrypt", "community.sops.load_vars")  # these register nothing
ASSIGNMENT = re.compile(r"^[ \t]*[\w.-]+[ \t]*=(.*)$", re.MULTILINE)  # in a dotenv or INI file

_registry = importlib.import_module("ansible.module_utils.secrets") if REGISTERS else None
_tracker = _registry._secret_masker.track_new_secrets() if REGISTERS else None
_decrypted = []


def take():
    """Returns the secrets that are new since the last call."""
    found = [*_decrypted, *(_tracker.flush() if REGISTERS else ())]
    _decrypted.clear()
    return sorted(found)


def register(secrets):
    """Tells Ansible of secrets that hrun or another worker has found."""
    if REGISTERS:
        _registry.register_secrets(secrets)


def read_input_files():
    """Registers the secrets that a controller such as ansible-runner has listed for the job."""
    files = getattr(runtime.constants, "_SECRETS_INPUT_FILES", None)
    if files:
        importlib.import_module("ansible._internal._secret_input").load_secret_input_files(files)


def note_documents(plugin, value):
    """Notes the values in what a lookup or a filter has returned, if that is the text of encrypted files."""
    if plugin not in DECRYPTING:
        return
    for text in _scalars(value):
        parsed = None
        with contextlib.suppress(yaml.YAMLError):
            parsed = yaml.load(text, yaml.BaseLoader)
        if isinstance(parsed, (dict, list)):
            note_values(plugin, [parsed, text if "\n" not in text.strip() else None])  # a password may look like YAML
        else:
            note_values(plugin, [text, ASSIGNMENT.findall(text)])


def note_values(plugin, value):
    """Notes the values that a plugin has decrypted. As in a vault, keys and booleans are public."""
    if plugin in DECRYPTING:
        _decrypted.extend(text for text in _scalars(value) if text.strip().lower() not in ("true", "false", "null"))


def _scalars(value):
    if isinstance(value, (Mapping, list)):
        for item in value.values() if isinstance(value, Mapping) else value:
            yield from _scalars(item)
    elif value is not None:
        yield str(value)
