"""Forks a worker for each conversation, and ends with hrun.

For a conversation, hrun sends a line and two descriptors: a socket for the messages, and a
pipe that it never writes to. Closing that pipe, or dying, ends the worker wherever it is.
"""
import contextlib
import gc
import json
import os
import signal
import socket
import threading
import traceback

from ansible.errors import AnsibleError, AnsibleUndefinedVariable

from hrun_bridge import action, callbacks, masking, runtime, selftest, templating, varsplugins
from hrun_bridge.channel import Channel, Refused
from hrun_bridge.runtime import loaders

CONTROL = 3  # the descriptor of the socket on which hrun asks for workers

HANDLERS = {
    "task": action.run,
    "plain": action.is_plain,
    "callbacks": callbacks.run,
    "filter": templating.run,
    "test": templating.run,
    "lookup": templating.run,
    "own": templating.is_own,
    "selftest": selftest.run,
    "vars": varsplugins.run,
}


def serve():
    control = socket.socket(fileno=CONTROL)
    control.set_inheritable(False)
    with contextlib.suppress(ConnectionError):
        control.sendall(json.dumps({"version": runtime.version, "scratch": runtime.constants.DEFAULT_LOCAL_TMP}).encode() + b"\n")
        prepared = set()
        while True:
            line, descriptors = next_request(control)
            if not line:
                break
            if line not in prepared:
                prepared.add(line)
                prepare(json.loads(line))
            if os.fork() == 0:
                control.close()
                work(*descriptors)
            for descriptor in descriptors:
                os.close(descriptor)
            reap(os.WNOHANG)
    reap(0)  # waits for all workers; Ansible removes its temporary directory at exit


def reap(options):
    with contextlib.suppress(ChildProcessError):
        while os.waitpid(-1, options)[0]:
            pass


def next_request(control):
    """Returns a line and its descriptors. A header has them, and the length of the line."""
    header, descriptors, _flags, _address = socket.recv_fds(control, 4, 2)
    if len(header) < 4:
        return None, []
    size = int.from_bytes(header, "big")
    line = control.recv(size, socket.MSG_WAITALL)
    return line if len(line) == size else None, descriptors


def prepare(request):
    """Loads what a worker will need, so that later ones inherit it."""
    if request["op"] in ("vars", "selftest"):  # their workers do not use the playbooks of the run
        return
    runtime.search(request["owners"] or [], request["playbooks"] or [])
    with contextlib.suppress(Exception):  # the worker fails in the same way, and says so
        if request["op"] == "task":
            collections = action.search_list(request["collections"])
            action.warm_up()
            loaders.action_loader.get(action.resolve(request["name"], collections)[0], class_only=True, collection_list=collections)
            loaders.module_loader.find_plugin_with_context(request["name"], "", collection_list=collections)
        elif request["op"] == "lookup":
            loaders.lookup_loader.find_plugin_with_context(request["name"])
    del runtime.warnings[:]
    gc.freeze()  # or a worker's first collection would copy all pages


def work(messages, life):
    """Answers requests until hrun hangs up. It never returns."""
    try:
        os.setpgid(0, 0)
        os.set_inheritable(messages, False)
        os.set_inheritable(life, False)
        threading.Thread(target=end_with, args=(life,), daemon=True).start()
        channel = Channel(socket.socket(fileno=messages), masking.take)
        for request in iter(channel.receive, None):
            channel.send(op="done", **answer(channel, request))
    except Exception:
        traceback.print_exc()
    finally:
        os._exit(0)


def end_with(life):
    os.read(life, 1)
    os.killpg(0, signal.SIGKILL)


def answer(channel, request):
    try:
        reply = HANDLERS[request["op"]](channel, request)
    except (AnsibleError, Refused) as error:
        reply = {"error": runtime.explain(error), "undefined": isinstance(error, AnsibleUndefinedVariable)}
    except Exception as error:
        reply = {"error": runtime.locate(error)}
    reply["warnings"], runtime.warnings[:] = list(dict.fromkeys(runtime.warnings)), []
    return reply
