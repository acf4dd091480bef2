from ansible.plugins.lookup import LookupBase
from hidden import hide


class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        return [hide(variables[terms[0]])]
