"""Loads the parts of hrun's bridge to ansible-core, which arrive on standard input.

hrun starts one server for a run, and has it fork a worker for each conversation:

    channel     messages between a worker and hrun
    lazy        arguments whose parts are fetched on demand
    values      the JSON form of values, and variables that are fetched on demand
    runtime     ansible-core itself: its loaders, and what differs between releases
    masking     collects the secrets that plugins register
    ara         connects the action plugins and the lookup of ARA to its callback
    connection  a connection plugin that relays to hrun's connection
    libraries   finds and parses each library of the modules only once
    action      runs a task: an action plugin or a module
    templating  runs a filter, a test or a lookup
    selftest    tests those two parts with the installed release
    callbacks   supervises the callback plugins, for which it loads more parts:
      objects   the playbooks, plays, tasks and results that they get
      events    the calls for each of hrun's events
      dispatch  loads them, and calls them
      rehearsal tests those three parts
    cleartext   tells which values of a vars plugin are secrets
    varsplugins runs vars plugins for the inventory
    server      forks the workers, and ends with hrun
"""
import sys
import types


def start(setup):
    package = sys.modules["hrun_bridge"] = types.ModuleType("hrun_bridge")
    package.__path__ = []
    package.settings = setup["settings"]

    def load(name):
        part = sys.modules["hrun_bridge." + name] = types.ModuleType("hrun_bridge." + name)
        part.__file__ = "<hrun bridge: %s>" % name
        setattr(package, name, part)
        exec(compile(setup["parts"][name], part.__file__, "exec"), part.__dict__)
        return part

    package.load = load
    for name in ("channel", "lazy", "values", "runtime", "masking", "ara", "connection", "libraries", "action", "templating",
                 "selftest", "cleartext", "varsplugins", "callbacks", "server"):
        load(name)
    package.server.serve()
