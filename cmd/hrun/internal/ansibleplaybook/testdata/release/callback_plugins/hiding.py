from ansible.plugins.callback import CallbackBase
from hidden import hide


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0

    def v2_playbook_on_start(self, playbook):
        hide("callback")
