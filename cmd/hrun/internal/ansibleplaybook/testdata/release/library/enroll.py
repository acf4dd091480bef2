#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"code": {"no_log": True}}, supports_check_mode=True)
module.fail_json(msg="refused " + module.params["code"])
