"""Applies each pattern, replacement and text of a JSON list; null stands for an error."""
import json
import re
import sys


def apply(pattern, replacement, text):
    try:
        compiled = re.compile(pattern)
        return [
            compiled.sub(replacement, text),
            compiled.sub(replacement, text, 1),
            "|".join(piece or "" for piece in compiled.split(text)),
            str([bool(compiled.match(text)), bool(compiled.fullmatch(text))]).lower().replace(",", ""),
            re.escape(pattern),
        ]
    except (re.error, IndexError):
        return None


json.dump([apply(*case) for case in json.load(sys.stdin)], sys.stdout)
