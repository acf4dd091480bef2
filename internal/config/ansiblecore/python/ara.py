"""Lets ara_record, ara_playbook and ara_api work, although ARA's callback is in another process.

They use the callback's client, and find their run by the UUID of the play. So the process of the
callbacks leaves a note, from which a worker makes a client of its own.
"""
import functools
import json
import os
import sys

from ansible.errors import AnsibleError

from hrun_bridge import runtime, settings
from hrun_bridge.runtime import loaders

CALLBACK = "ara_default"
CLIENTS = "ara.clients.utils"
NOTE = os.path.join(settings["first_scratch"] or runtime.constants.DEFAULT_LOCAL_TMP, "ara.json")


def announce(callbacks, play):
    """Writes the note for a play that has started, if ARA has recorded it."""
    for callback in callbacks:
        if getattr(callback, "CALLBACK_NAME", "") == CALLBACK:
            with open(NOTE + ".new", "w") as file:
                json.dump({"callback": callback._original_path, "play": play._uuid}, file)
            os.replace(NOTE + ".new", NOTE)


def provide(play=None):
    """Makes the client available on demand. Call it once the class of a plugin is loaded."""
    if CLIENTS in sys.modules:
        sys.modules[CLIENTS].active_client._instance = lambda: _callback(play).client


@functools.lru_cache(None)  # ARA has only a weak reference to its client
def _callback(play):
    if not os.path.exists(NOTE):
        raise AnsibleError("this plugin needs ARA's callback, which is not recording this play")
    with open(NOTE) as file:
        note = json.load(file)
    if play:
        play._uuid = note["play"]
    directory, name = os.path.split(note["callback"])
    loaders.callback_loader.add_directory(directory)
    callback = loaders.callback_loader.get(name.removesuffix(".py"))
    callback.set_options()
    return callback
