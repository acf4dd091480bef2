"""Says what Ansible makes of projects.

Standard input is a JSON list of projects, each with an inventory, a playbook
directory and maybe an ansible.cfg. Standard output is a JSON list with, for
each, the output of ansible-inventory, the variable "groups", the evaluated
variables whose names start with "t_", and some settings.
"""
import json
import sys

from ansible import constants, context
from ansible.cli.inventory import InventoryCLI
from ansible.config.manager import ConfigManager
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import vars_loader
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

SETTINGS = {
    "Inventory": "DEFAULT_HOST_LIST",
    "RolesPath": "DEFAULT_ROLES_PATH",
    "Forks": "DEFAULT_FORKS",
    "User": "DEFAULT_REMOTE_USER",
    "Key": "DEFAULT_PRIVATE_KEY_FILE",
    "Become": "DEFAULT_BECOME",
    "Vault": "DEFAULT_VAULT_PASSWORD_FILE",
    "Checking": "HOST_KEY_CHECKING",
}

if not hasattr(vars_loader, "_plugin_instance_cache"):  # see readinventories.py
    vars_plugins = list(vars_loader.all())
    vars_loader.all = lambda *_, **__: vars_plugins

# In an INI file, 1j is a complex number, with which ansible-inventory would fail.
json.JSONEncoder.default = lambda _, value: str(value)


def members(group):
    """The order is left to chance if there are grandchildren, so those lists are sorted."""
    names = [host.name for host in group.get_hosts()]
    return sorted(names) if any(child.child_groups for child in group.child_groups) else names


def describe(project):
    answer = {"Evaluated": {}}
    constants.DEFAULT_HASH_BEHAVIOUR = "replace"
    if project["Config"]:
        config = ConfigManager(project["Config"])
        answer["Settings"] = {ours: config.get_config_value(theirs) for ours, theirs in SETTINGS.items()}
        constants.DEFAULT_HASH_BEHAVIOUR = config.get_config_value("DEFAULT_HASH_BEHAVIOUR")

    context.CLIARGS = dict(basedir=project["Dir"], pattern="all", export=False, yaml=False, toml=False, show_vars=False)
    cli = InventoryCLI(["ansible-inventory"])
    cli.loader = DataLoader()
    cli.loader.set_basedir(project["Dir"])
    cli.inventory = InventoryManager(loader=cli.loader, sources=[project["Inventory"]])
    cli.vm = VariableManager(loader=cli.loader, inventory=cli.inventory)
    answer["List"] = cli.dump(cli.json_inventory(cli.inventory.groups["all"])) + "\n"
    answer["Graph"] = cli.inventory_graph() + "\n"
    answer["Groups"] = {name: members(group) for name, group in cli.inventory.groups.items()}

    HostVars(cli.inventory, cli.vm, cli.loader)
    for host in cli.inventory.get_hosts():
        variables = cli.vm.get_vars(host=host)
        for name, value in variables.items():
            if name.startswith("t_"):
                answer["Evaluated"][f"{host.name} {name}"] = Templar(cli.loader, variables=variables).template(value)
    return answer


json.dump([describe(project) for project in json.load(sys.stdin)], sys.stdout)
