#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"path": {}, "text": {}})
with open(module.params["path"], "w") as file:
    file.write(module.params["text"] + "\n")
module.exit_json(changed=True)
