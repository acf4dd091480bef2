package ansibleplaybook_test

import "testing"

func TestCheckSkipsRequestsAndWaits(t *testing.T) {
	p := newProject(t)
	p.write("unrun.yml", `- hosts: a
  gather_facts: false
  tasks: [{uri: {url: "http://127.0.0.1:1/"}}, {wait_for: {path: never}}, {wait_for: {timeout: 1}}]
`)
	p.expect("ansible-playbook -i hosts --check unrun.yml", 0, "ok=0 ", "skipped=3 ")
}
