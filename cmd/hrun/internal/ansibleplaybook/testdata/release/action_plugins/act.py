from ansible.errors import AnsibleActionFail, AnsibleActionSkip
from ansible.plugins import action
from hidden import hide


class ActionModule(action.ActionBase):
    def run(self, tmp=None, task_vars=None):
        how = self._task.args["how"]
        if how == "skip":
            raise AnsibleActionSkip("not today")
        if how == "fail":
            raise AnsibleActionFail("no " + hide("failure"), result={"left": 3})
        if not hasattr(self, "register_host_variables"):
            return {"ansible_facts": {"acted": hide("action")}}
        self.register_host_variables({"acted": hide("action"), "ranked": "included"}, action.VariableLayer.INCLUDE_VARS)
        self.register_host_variables({"acted": "weaker"}, action.VariableLayer.CACHEABLE_FACT)
        return {}
