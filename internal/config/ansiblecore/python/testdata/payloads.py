"""Builds payloads with and without libraries.py. The arguments are an empty directory, and modules of ansible-core."""
import ast
import base64
import io
import os
import re
import runpy
import shutil
import sys
import types
import zipfile
from pathlib import Path
from unittest import mock

from ansible import constants, release
from ansible.errors import AnsibleError
from ansible.executor import module_common
from ansible.parsing.dataloader import DataLoader
from ansible.plugins import loader
from ansible.template import Templar

BASIC = "from ansible.module_utils.basic import AnsibleModule\n"
NESTED = """
class Outer:
    def method(self):
        try:
            import ansible.module_utils.absent
        except ImportError:
            import ansible.module_utils.api
        else:
            from ansible.module_utils import splitter
        finally:
            with self:
                import ansible.module_utils.json_utils
"""
EMBEDS = "from ansible.module_utils.embed import EmbedManager\nping = EmbedManager.embed('ansible.modules', 'ping.py')\n"


def write(name, text):
    path = Path(sys.argv[1], name + ".py")
    path.parent.mkdir(exist_ok=True)
    path.write_text(BASIC + text)
    return path


def build(path):
    """Returns the files in the payload of a module, or the error."""
    shutil.rmtree(os.path.join(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache"), ignore_errors=True)
    try:
        built = module_common.modify_module(module_name=path.stem, module_path=str(path), module_args={}, templar=Templar(DataLoader()),
                                            task_vars={"ansible_python_interpreter": sys.executable})
    except AnsibleError as error:
        return str(error)
    payload = built[0] if isinstance(built, tuple) else built.b_module_data
    with zipfile.ZipFile(io.BytesIO(base64.b64decode(re.search(br"UEsDB[\w+/=]+", payload).group()))) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def install():
    """Loads libraries.py, which then knows as little as in a new worker."""
    runtime = types.SimpleNamespace(RELEASE=tuple(map(int, release.__version__.split(".")[:2])), constants=constants,
                                    is_ansibles=lambda path: not path.startswith(sys.argv[1]))
    sys.modules["hrun_bridge"] = types.SimpleNamespace(runtime=runtime)
    runpy.run_path("libraries.py")["install"]()


def test_same_payloads():
    paths = [write("nested", NESTED), write("embeds", EMBEDS), write("lacking", "import ansible.module_utils.absent"), write("broken", "def (")]
    paths += [Path(constants.__file__).with_name("modules") / (name + ".py") for name in sys.argv[2:]]
    want = [build(path) for path in paths]
    assert "ansible/module_utils/json_utils.py" in want[0], want[0]
    for worker in ("first", "second"):
        install()
        for path, files in zip(paths, want):
            assert build(path) == files, "the %s worker builds another payload for %s" % (worker, path)


def test_budget():
    with mock.patch.object(module_common, "_slurp", wraps=module_common._slurp) as read:
        build(write("another", "# another"))
    assert read.call_count == 0, "a worker reads %d libraries again" % read.call_count
    install()
    with mock.patch.object(ast, "parse", wraps=ast.parse) as parse:
        build(write("third", "# third"))
    assert parse.call_count == 1, "a new worker parses %d files for an outline, instead of only the module" % parse.call_count


def test_changed_library():
    module = write("user", "import ansible.module_utils.own")
    for name in ("api", "splitter"):
        own = write("module_utils/own", "import ansible.module_utils." + name)
        loader.module_utils_loader.add_directory(str(own.parent))
        assert "ansible/module_utils/%s.py" % name in build(module), "the payload has an outdated library of the project"


if hasattr(loader, "init_plugin_loader"):
    loader.init_plugin_loader()
test_same_payloads()
test_budget()
test_changed_library()
