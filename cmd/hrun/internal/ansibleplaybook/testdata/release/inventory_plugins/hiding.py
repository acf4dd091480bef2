from ansible.plugins.inventory import BaseInventoryPlugin
from hidden import hide


class InventoryModule(BaseInventoryPlugin):
    NAME = "hiding"

    def parse(self, inventory, loader, path, cache=True):
        inventory.add_host("a")
        inventory.set_variable("a", "listed", hide("inventory"))
