"""Runs a module on a host, and leaves a Python there that forks for the next ones.

That resident has imported only what every module starts with, and never runs a module itself.
It ends with hrun's shell, and its forks join that shell's process group. It has no socket and no
file: a script opens its pipes through /proc, which the kernel allows only to the same user.
resident.go has that script.

Any Python has to compile this file, including 2.7. One that cannot stay just runs the module.
"""
import sys

sys.path[:] = [entry for entry in sys.path if entry not in ("", ".")]  # others may write there

import binascii
import os

PROOF, REQUEST, REPLY = 100, 101, 102  # the descriptors that a script opens
RLIMIT_LOCKS = 10  # the module resource has no name for it
LAUNCH = "(lambda s: eval(compile(s, '<hrun>', 'exec'), {'SOURCE': s, 'ARGUMENTS': %r}))(%r)\n"

# What a payload imports before it has read its arguments. Only the first is in all releases.
SHARED = (
    "ansible.module_utils.basic",
    "ansible.module_utils._internal._ansiballz._loader",
    "ansible.module_utils._internal._json._profiles._module_legacy_c2m",
    "ansible.module_utils._internal._json._profiles._module_legacy_m2c",
)
STANDARD = ("base64", "datetime", "pkgutil", "runpy", "shutil", "tempfile", "zipfile")

# What the loader, the C library, OpenSSL, libselinux and libsystemd read only once.
SETTINGS = """/etc/ld.so.cache /etc/ld.so.preload /etc/localtime /etc/nsswitch.conf /etc/os-release
    /usr/lib/locale /usr/lib/locale/locale-archive /etc/ssl/openssl.cnf /etc/pki/tls/openssl.cnf
    /etc/crypto-policies/config /etc/selinux/config /sys/fs/selinux/enforce /run/systemd/system""".split()

# A running program cannot be overwritten, and keeps its file system from being unmounted.
# Neither is done to the system's own directories.
SYSTEM = ("/usr/", "/lib/", "/lib64/")


def main(proof, command, surroundings, libraries, digest, wrapper):
    """Libraries are ZIP files in base64, by digest. Wrapper is the rest of a module's payload."""
    if may_stay(command):
        resident = Resident(proof, command, binascii.unhexlify("".join(surroundings.split())), libraries)
        if resident.load(digest):
            if resident.detach():
                digest, wrapper = resident.serve()
            resident.become_module()
    scope = vars(sys.modules["__main__"])
    scope["_hrun_library"] = libraries[digest]
    eval(compile(binascii.a2b_base64(wrapper), "<stdin>", "exec"), scope)


def may_stay(command):
    if not hasattr(os, "pidfd_open") or not hasattr(os, "memfd_create"):
        return False
    try:
        os.close(os.pidfd_open(os.getpid()))
        os.getcwd()
        program = os.readlink("/proc/self/exe")
        # A script in front of Python has to run for each module. The first process of some
        # containers would leave the resident behind as a zombie.
        return program.startswith(SYSTEM) and program == resolve(command) and read("/proc/1/comm").strip() not in ("cat", "sleep", "tail")
    except OSError:
        return False


def resolve(command):
    import shutil

    return os.path.realpath(shutil.which(command) or "/")


def read(path):
    with open(path, errors="surrogateescape") as file:
        return file.read()


def write(descriptor, data):
    data = memoryview(data)
    while data:
        data = data[os.write(descriptor, data):]


def move(descriptor, to):
    os.dup2(descriptor, to)
    os.close(descriptor)


def version_of(path):
    try:
        info = os.stat(path)
    except OSError as error:
        return error.errno
    return info.st_dev, info.st_ino, info.st_size, info.st_mtime_ns, info.st_ctime_ns


def mapped_files():
    fields = [line.split(None, 5) for line in read("/proc/self/maps").splitlines()]
    return set(each[5] for each in fields if len(each) == 6 and each[5].startswith("/") and each[4] != "0")


def startup_files():
    """Returns the paths that have decided where Python looks for modules, including missing ones."""
    import site

    home = os.path.dirname(sys.executable)
    paths = [sys.executable, home + "/pyvenv.cfg", os.path.dirname(home) + "/pyvenv.cfg"]
    for directory in site.getsitepackages() + [site.getusersitepackages()]:
        paths.append(directory)
        for name in os.listdir(directory) if os.path.isdir(directory) else ():
            if name.endswith(".pth"):
                paths.append(os.path.join(directory, name))
                paths.extend(os.path.join(directory, line.rstrip()) for line in read(paths[-1]).splitlines())
    return paths


def sources_of(library):
    """Returns the Python files of a library, by name."""
    import io
    import zipfile

    with zipfile.ZipFile(io.BytesIO(binascii.a2b_base64(library))) as archive:
        return dict((name, archive.read(name)) for name in archive.namelist() if name.endswith(".py"))


class Tried:
    """Notes the files that imports try, since one that fails leaves no trace."""

    def __init__(self):
        from importlib.machinery import PathFinder

        self.find, self.paths = PathFinder.find_spec, []

    def find_spec(self, name, path=None, _target=None):
        if not name.startswith("ansible"):
            spec = self.find(name, path)
            self.paths.append(spec and spec.origin)


class Shared:
    """The modules of Ansible that are already imported.

    They are hidden until the wrapper has written its ZIP file, and then seem to come from that.
    """

    def __init__(self, archive):
        self.archive = archive
        self.modules = dict((name, sys.modules.pop(name)) for name in list(sys.modules) if name.split(".")[0] == "ansible")

    def find_spec(self, name, _path=None, _target=None):
        return sys.modules["importlib.machinery"].ModuleSpec(name, self) if name == "ansible" else None

    def create_module(self, _spec):
        return None

    def exec_module(self, _module):
        import pkgutil

        def moved(path):
            return sys.path[0] + path[len(self.archive):] if path and path.startswith(self.archive + "/") else path

        sys.meta_path.remove(self)
        for module in self.modules.values():
            scope = vars(module)
            spec = scope.get("__spec__")
            if getattr(scope.get("__loader__"), "archive", None) != self.archive:
                continue
            spec.origin = scope["__file__"] = moved(scope["__file__"])
            directory = os.path.dirname(spec.origin)
            if "__path__" in scope:
                spec.submodule_search_locations = scope["__path__"] = [moved(path) for path in scope["__path__"]]
                directory = os.path.dirname(directory)
            spec.loader = scope["__loader__"] = pkgutil.get_importer(directory)
        sys.modules.update(self.modules)


class Resident:
    def __init__(self, proof, command, surroundings, libraries):
        self.proof, self.command, self.surroundings, self.libraries = proof, command, surroundings, libraries
        self.directory = os.getcwd()
        self.program = resolve(command)
        self.system = os.uname()  # the module platform keeps it
        self.imported = {}  # the sources of the shared modules, by name
        self.compiled = {}  # by source
        self.calls = {}  # by the digest of a library
        self.watched = {}  # versions, by path
        self.tried = []  # see Tried
        self.loaded = {}  # all modules, by name
        self.shared = self.shell = self.shell_id = self.group = self.unused = None
        self.cycle = self  # so it is never freed, once it is frozen

    def load(self, digest):
        """Imports what all modules share, and returns whether that has worked."""
        import atexit
        import functools
        import gc
        import zipimport

        atexit.register(self.spare)  # before all others, so it runs last
        gc.disable()
        compile_source = zipimport._compile_source
        zipimport._compile_source = functools.lru_cache(1)(compile_source)  # it is called twice for each file
        sources, tried = sources_of(self.libraries[digest]), Tried()
        memory = os.memfd_create("library")
        write(memory, binascii.a2b_base64(self.libraries[digest]))
        archive = "/proc/self/fd/%d" % memory
        sys.path.insert(0, archive)
        sys.meta_path.insert(0, tried)
        try:
            for name in STANDARD + tuple(name for name in SHARED if name.replace(".", "/") + ".py" in sources):
                __import__(name)
        except Exception:  # the wrapper fails in the same way, and says so
            return False
        finally:
            sys.meta_path.remove(tried)
            sys.path.remove(archive)
            os.close(memory)
            for path in [path for path in sys.path_importer_cache if path.startswith(archive)]:
                del sys.path_importer_cache[path]
            zipimport._zip_directory_cache.pop(archive, None)
            zipimport._compile_source = compile_source
            self.shared = Shared(archive)
            gc.freeze()  # or the first collection in a fork would copy all pages
            gc.enable()
        for module in self.shared.modules.values():
            name = (vars(module).get("__file__") or "")[len(archive) + 1:]
            if name in sources:
                self.imported[name] = sources[name]
        self.calls[digest], self.tried = 1, tried.paths
        self.loaded = dict(sys.modules, **self.shared.modules)
        return bool(self.imported)

    def spare(self):
        """Keeps Python from taking apart the modules that a fork has inherited, which would copy all pages.

        That would also have closed the files that those modules refer to, so they are flushed here.
        """
        import gc
        import io

        for created in gc.get_objects():  # lacks the inherited objects, which are frozen
            if issubclass(type(created), (io.TextIOWrapper, io.BufferedWriter, io.BufferedRandom)):
                try:
                    created.flush()
                except (OSError, ValueError):  # such as a closed file
                    pass
        for name in self.loaded:
            if name not in ("__main__", "builtins", "sys"):
                sys.modules.pop(name, None)

    def watch(self):
        """Notes the version of each file that a new Python would read again."""
        paths = SETTINGS + sys.path + list(sys.path_importer_cache) + startup_files() + list(mapped_files()) + self.tried
        paths += [getattr(module, "__dict__", {}).get("__file__") for module in list(sys.modules.values())]
        self.watched = dict((path, version_of(path)) for path in paths if isinstance(path, str))

    def detach(self):
        """Returns True in the resident, if there can be one, and False in this process."""
        try:
            if len(os.listdir("/proc/self/task")) > 1 or not all(path.startswith(SYSTEM) for path in mapped_files()):
                return False
            self.watch()
            sys.stdout.flush()
            sys.stderr.flush()
            ready, announce = os.pipe()
            child = os.fork()
        except (OSError, ValueError):
            return False
        if child == 0:
            os.close(ready)
            self.settle(announce)
            return True
        os.close(announce)
        os.waitpid(child, 0)
        os.write(2, os.read(ready, 100))
        os.close(ready)
        return False

    def settle(self, announce):
        """Forks again, so that the first module has no child. Only the resident returns."""
        try:
            shell = int(self.proof.split()[-1])
            self.shell = os.pidfd_open(shell)
            self.shell_id, self.group = shell, os.getpgrp()
            move(os.memfd_create("proof"), PROOF)
            write(PROOF, self.proof.encode() + b"\n")
            self.open_request()
            self.open_reply()
            null = os.open(os.devnull, os.O_WRONLY)
            os.dup2(null, 1)
            move(null, 2)
            for descriptor in map(int, os.listdir("/proc/self/fd")):
                if descriptor > 2 and descriptor not in (PROOF, REQUEST, REPLY) and is_inherited(descriptor):
                    os.close(descriptor)
            os.chdir("/")
            pid = os.fork()
            if pid == 0:
                os.close(announce)
                return
            try:
                os.setpgid(pid, pid)  # or the shell would take it for a daemon that a task has left
                for descriptor in (PROOF, REQUEST, REPLY):  # a security policy may forbid it
                    os.close(os.open("/proc/%d/fd/%d" % (pid, descriptor), os.O_RDWR))
                os.write(announce, ("hrun-python started %d %d\n" % (shell, pid)).encode())
            except OSError:
                os.kill(pid, 9)
        except BaseException:
            pass
        os._exit(0)

    # Each call has new pipes, so that their ends delimit it.

    def open_request(self):
        reader, self.unused = os.pipe()  # without a writer, it would be at its end already
        move(reader, REQUEST)

    def open_reply(self):
        reader, writer = os.pipe()
        os.close(reader)
        move(writer, REPLY)

    def wait(self, descriptors, timeout=None):
        """Returns those that can be read. It ends the resident if the shell has ended."""
        import select

        ready = select.select(descriptors + [self.shell], [], [], timeout)[0]
        if self.shell in ready:
            os._exit(0)
        return ready

    def receive(self):
        self.wait([REQUEST])
        os.close(self.unused)
        request = b"".join(iter(lambda: os.read(REQUEST, 1 << 16), b""))
        self.open_request()
        surroundings, command, digest, library, wrapper, _end = request.split(b"\0")
        return surroundings, command.decode(), digest.decode(), library.decode(), wrapper.decode()

    def serve(self):
        """Returns only in a fork, with the digest of a library and the wrapper to run."""
        try:
            while True:
                surroundings, command, digest, library, wrapper = self.receive()
                if library:
                    self.libraries[digest] = library
                if digest not in self.libraries:
                    write(REPLY, b"lacks\n")
                elif (surroundings, command) != (self.surroundings, self.command) or not self.is_current() or not self.prepare(digest):
                    arguments = self.proof, command, binascii.hexlify(surroundings).decode(), self.libraries, digest, wrapper
                    write(REPLY, b"outdated\n" + (LAUNCH % (arguments, SOURCE)).encode())
                    break
                elif self.fork():
                    return digest, wrapper
                self.open_reply()
        except BaseException:  # the script sees the reply end early
            pass
        os._exit(0)

    def is_current(self):
        if (resolve(self.command), os.uname()) != (self.program, self.system):
            return False
        return all(version_of(path) == version for path, version in self.watched.items())

    def prepare(self, digest):
        """Returns whether a library has the shared modules. It compiles one that is used again."""
        import gc
        import zipimport

        calls = self.calls[digest] = self.calls.get(digest, 0) + 1
        if calls > 2:
            return True
        sources = sources_of(self.libraries[digest])
        if any(sources.pop(name, None) != source for name, source in self.imported.items()):
            return False
        if calls == 2:
            for name, source in sources.items():
                try:
                    if source not in self.compiled:
                        self.compiled[source] = zipimport._compile_source(name, source)
                except Exception:  # that is an error only if the module imports it
                    pass
            gc.freeze()
        return True

    def fork(self):
        """Returns True in the fork, and False here once its output and status are sent."""
        (out, its_out), (err, its_err) = os.pipe(), os.pipe()
        write(REPLY, b"runs\n")
        pid = os.fork()
        if pid == 0:
            move(its_out, 1)
            move(its_err, 2)
            self.join_script()
            for descriptor in (out, err, PROOF, REQUEST, REPLY, self.unused, self.shell):
                os.close(descriptor)
            return True
        os.close(its_out)
        os.close(its_err)
        process, errors = os.pidfd_open(pid), []
        pending = [out, err, process]
        # As in a shell, a daemon may keep the standard output open.
        while err in pending or process in pending or pending and self.wait(pending, 0):
            for descriptor in self.wait(pending):
                data = b"" if descriptor == process else os.read(descriptor, 1 << 16)
                if not data:
                    pending.remove(descriptor)
                elif descriptor == out:
                    write(REPLY, data)
                else:
                    errors.append(data.replace(b"\0", b""))
        for descriptor in (out, err, process):
            os.close(descriptor)
        status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
        write(REPLY, b"\0" + b"".join(errors) + ("\n%d" % (status if status >= 0 else 128 - status)).encode())
        return False

    def join_script(self):
        """Makes a fork one of the processes of the running script, so that it is stopped with it; see package procgroup."""
        os.setpgid(0, self.group)
        limits = [line.split()[3:5] for pid in (self.shell_id, "self") for line in read("/proc/%s/limits" % pid).splitlines() if line.startswith("Max file locks")]
        if limits[0] != limits[-1]:
            import resource

            resource.setrlimit(RLIMIT_LOCKS, [-1 if limit == "unlimited" else int(limit) for limit in limits[0]])

    def become_module(self):
        import _imp
        import zipimport

        def compile_source(path, source, *more):
            code = self.compiled.get(source)
            if code is None:
                return original(path, source, *more)
            _imp._fix_co_filename(code, path)
            return code

        os.chdir(self.directory)
        original, zipimport._compile_source = zipimport._compile_source, compile_source
        sys.meta_path.insert(0, self.shared)


def is_inherited(descriptor):
    try:
        return os.get_inheritable(descriptor)
    except OSError:  # it was that of the listing
        return False


main(*ARGUMENTS)
