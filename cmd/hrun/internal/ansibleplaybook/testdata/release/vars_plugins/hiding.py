from ansible.plugins.vars import BaseVarsPlugin
from hidden import hide


class VarsModule(BaseVarsPlugin):
    def get_vars(self, loader, path, entities):
        return {"answered": hide("vars")}
