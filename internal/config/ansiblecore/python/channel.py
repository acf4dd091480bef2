"""Messages between a worker and hrun: one JSON object on each line."""
import json


class Refused(Exception):
    """hrun could not do what the worker has asked for."""


class Channel:
    def __init__(self, connected_socket, new_secrets):
        self._new_secrets = new_secrets
        self._file = connected_socket.makefile("rwb")

    def __deepcopy__(self, _memo):
        return self  # newer releases copy their templar along with an argument

    def send(self, **message):
        self._write(dict(message, secrets=self._new_secrets()))

    def send_secrets(self):
        """Sends those that would otherwise wait for the next message."""
        secrets = self._new_secrets()
        if secrets:
            self._write({"op": "secrets", "secrets": secrets})

    def _write(self, message):
        self._file.write(json.dumps(message).encode() + b"\n")
        self._file.flush()

    def receive(self):
        """Returns the next message, or None if hrun has hung up."""
        line = self._file.readline()
        return json.loads(line) if line else None

    def ask(self, op, **fields):
        self.send(op=op, **fields)
        answer = self.receive()
        if answer is None:
            raise SystemExit
        if answer.get("error"):
            raise Refused(answer["error"])
        return answer
