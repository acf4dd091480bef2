"""Runs the callback plugins of a run, in a process that the worker supervises.

A plugin may end its process in any way, or hang in it. So the worker stays outside, and says
which plugin has done what. The parts that call plugins are loaded only in that process.
"""
import base64
import io
import mmap
import os
import select
import signal
import struct
import sys
import tempfile
import time
import traceback
import warnings

import hrun_bridge
from hrun_bridge import runtime

INTERRUPT = signal.SIGVTALRM  # one that plugins are unlikely to use
GRACE = 5  # seconds that a plugin gets to give way to it
POLL = 0.2


class Shared:
    """What both processes know: the call in progress, and how much of the output hrun has."""

    _CALL = struct.Struct("d240p")
    _SENT = struct.Struct("qq")

    def __init__(self, channel, one_stream):
        self._channel = channel
        self._memory = mmap.mmap(-1, self._CALL.size + self._SENT.size)
        self._files = [tempfile.TemporaryFile("a+b") for _ in range(1 if one_stream else 2)]

    def begin(self, plugin, limit):
        deadline = time.monotonic() + limit if limit else 0
        self._CALL.pack_into(self._memory, 0, deadline, plugin.encode())

    def end(self):
        self.begin("", 0)

    def plugin(self):
        return self._CALL.unpack_from(self._memory)[1].decode(errors="replace")

    def overdue(self):
        """Returns by how many seconds the call has exceeded its limit, or 0."""
        deadline = self._CALL.unpack_from(self._memory)[0]
        return max(time.monotonic() - deadline, 0) if deadline else 0

    def capture_output(self):
        """Files keep what a plugin prints even if it dies, and what its own programs print."""
        os.dup2(self._files[0].fileno(), 1)
        os.dup2(self._files[-1].fileno(), 2)
        sys.stdout, sys.stderr = _unbuffered(1), _unbuffered(2)

    def send_output(self):
        sent = list(self._SENT.unpack_from(self._memory, self._CALL.size))
        for i, file in enumerate(self._files):
            size = os.fstat(file.fileno()).st_size
            if size > sent[i]:
                data = os.pread(file.fileno(), size - sent[i], sent[i])
                self._channel.send(op="output", stderr=i == 1, data=base64.b64encode(data).decode())
                sent[i] += len(data)
        self._SENT.pack_into(self._memory, self._CALL.size, *sent)


def _unbuffered(descriptor):
    return io.TextIOWrapper(io.FileIO(descriptor, "w", closefd=False), encoding="utf-8", errors="replace", write_through=True)


def run(channel, request):
    """Serves a whole run, and then ends the worker, so that the programs of plugins may outlive it."""
    shared = Shared(channel, request["one_stream"])
    ended, alive = os.pipe()
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # the other thread only waits for a pipe
        child = os.fork()
    if child == 0:
        serve(channel, request, shared)
    os.close(alive)
    status, killed = supervise(child, ended, shared)
    channel.send(op="")  # ends a line that the child has only begun
    shared.send_output()
    channel.send(op="exit", plugin=shared.plugin(), status=status, killed=killed)
    os._exit(0)


def serve(channel, request, shared):
    try:
        shared.capture_output()
        for part in ("objects", "events", "dispatch", "rehearsal"):
            hrun_bridge.load(part)
        hrun_bridge.dispatch.serve(channel, request, shared, hrun_bridge.rehearsal.rehearse)
        os._exit(0)
    except Exception as error:  # those of plugins do not come this far
        channel.send(op="crash", error=runtime.locate(error))
    except BaseException:
        traceback.print_exc()
    finally:
        os._exit(1)


def supervise(child, ended, shared):
    """Returns the child's exit status, and whether it had to be killed."""
    killed = False
    while True:
        if select.select([ended], [], [], POLL)[0]:
            time.sleep(0.002)
        pid, status = os.waitpid(child, os.WNOHANG)
        if pid:
            return os.waitstatus_to_exitcode(status), killed
        overdue = shared.overdue()
        if overdue > GRACE:
            killed = True
            os.kill(child, signal.SIGKILL)
        elif overdue:
            os.kill(child, INTERRUPT)
