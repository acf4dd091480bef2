package playbook_test

import "testing"

func TestFiltersInPythonReadOnDemand(t *testing.T) { lazyArguments(newLab(t, "a")) }

func lazyArguments(l *lab) {
	needAnsible(l)
	l.write("hosts", l.read("hosts")+"\nb port=81 ansible_connection=local hrun_state="+l.dir+"/b\n")
	l.write("host_vars/b.yml", `unused: "{{ lookup('pipe', 'echo unused >>log') }}"`)
	l.load()
	l.write("filter_plugins/lazy.py", `import copy, json, yaml
from ansible.parsing.yaml.dumper import AnsibleDumper
class FilterModule:
    def filters(self):
        return {
            "each": lambda mapping, names, key: [mapping[name].get(key) for name in names],
            "item": lambda items, index: items[index],
            "whole": lambda v: [json.dumps(x) for x in (v, dict(v), copy.deepcopy(v), yaml.safe_load(yaml.dump(v, Dumper=AnsibleDumper)))],
        }
`)
	l.apply(l.play(`
vars:
  services: {web: {enabled: true, image: nginx}, db: {enabled: false, image: "{{ nope }}"}}
  parts: [18446744073709551616, "{{ lookup('file', 'absent') }}", "{{ lookup('pipe', 'echo part >>log') }}"]
  costly: {key: ["{{ lookup('pipe', 'echo read >>log; echo x') }}"]}
tasks:
- assert:
    that:
    - hostvars | each(['b'], 'port') == [81]
    - services | each(['web', 'db'], 'enabled') == [true, false]
    - services | each(['db'], 'image') | default('none') == 'none'
    - services | item('web') == services.web
    - parts | item(0) == 2 ** 64
    - "{'a': {'__hrun_lazy__': 0}} | item('a') | list == ['__hrun_lazy__']"
- debug: {msg: "{{ costly | item('key') }}"}
- assert: {that: "costly | whole | unique == [{'key': ['x']} | to_json]"}
- {debug: {msg: "{{ parts | item(1) | default(1) }}"}, register: failure, ignore_errors: true}
- assert: {that: "failure is failed and 'absent' in failure.msg"}`))
	l.expect(l.read("log"), "read read read read") // two tasks on two hosts
}
